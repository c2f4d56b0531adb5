# Functions with which ci/install.sh keeps new packages from leaving a service behind. ETC is the
# system's /etc, and the array as_root is the command that gives the right to change it.

# service_links ETC prints the links with which systemd and System V init enable services.
service_links() {
  { find "$1/systemd/system" -type l; find "$1"/rc?.d -type l -name 'S*'; } 2>/dev/null || true
}

active_units() {
  systemctl list-units --state=active,activating --plain --no-legend 2>/dev/null | cut -d' ' -f1 ||
    true
}

# disable_new_services ETC LINKS UNITS takes the earlier output of the two functions above. It does
# not go by names, because the user may have a service of their own with the name of a packaged one.
disable_new_services() {
  local link name
  while read -r link; do
    if [ -z "$link" ] || grep -qxF -- "$link" <<<"$2"; then continue; fi
    name=${link##*/}
    if [[ "$link" = "$1"/rc?.d/* ]]; then
      "${as_root[@]}" mv "$link" "${link%/*}/K${name#S}"
      continue
    fi
    echo "Disabling $name, which a new package has enabled."
    "${as_root[@]}" rm "$link"
    # The user's own policy-rc.d may have let it start.
    if grep -qxF -- "$name" <<<"$(active_units)" && ! grep -qxF -- "$name" <<<"$3"; then
      "${as_root[@]}" systemctl stop "$name"
    fi
  done <<<"$(service_links "$1")"
}
