#include "harness/stores/file_source.h"
#include "harness/tools/rescue/lost_and_found.h"
#include "harness/tools/rescue/stan/rescue.h"

namespace atrest::rescue {

// Each payload is encrypted by itself, so the bytes are saved as they are stored.
Status StanRescue::SaveUnplaced(LostAndFound& lost) const {
  for (const Copy& copy : copies_) {
    for (const inspect::Damage& damage : copy.found.damage) {
      if (damage.file.ends_with(".idx")) continue;  // An index holds no data of its own.
      const std::string channel = damage.file.substr(0, damage.file.find('/'));
      inspect::FileSource source(given_, copy.directory + "/" + damage.file);
      ATREST_TRY(lost.Save(copy.directory,
                           {channel, damage.file, damage.offset, damage.bytes, damage.why}, source,
                           false));
    }
  }
  return {};
}

}  // namespace atrest::rescue
