# The functions that reproduce.sh uses. They need bash 4.4, coreutils and grep.
# Each step collects the server's answer, which is compared with that of the reported run.

if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 404)); then
  echo 'This script needs bash 4.4 or later.' >&2
  exit 2
fi
export LC_ALL=C
limit=${TIMEOUT:-30}  # The number of seconds to wait for a start or an answer.
declare -A pids=()    # The running processes, by node.
declare -A leaks=()   # The files in which plaintext was found.
answer=() repeated=0 changed=0 doubts=0 published='' depends_on_timing=''

give_up() {
  printf '\nUNKNOWN: %s\n' "$1"
  exit 2
}

# begin [STORE]: makes the working directory, with a copy of a saved store or an empty one.
begin() {
  work=$(mktemp -d) && work=$(cd "$work" && pwd) || give_up 'There is no temporary directory.'
  trap 'halt KILL "${!pids[@]}"' EXIT
  trap 'exit 2' HUP INT TERM
  trap : PIPE
  original=${1:+$here/$1}
  if [[ $original ]]; then
    cp -R "$original" "$work/store" && chmod -R u+w "$work/store"
  else
    mkdir "$work/store"
  fi || give_up 'The store cannot be copied.'
  echo "The store and the logs are in $work."
}

is_running() { [[ ${pids[$1]} ]] && kill -0 "${pids[$1]}" 2>/dev/null; }

# halt SIGNAL NODE...: signals the processes, and waits until they have ended.
halt() {
  local node until=$((SECONDS + limit))
  for node in "${@:2}"; do is_running "$node" && kill "-$1" "${pids[$node]}"; done
  for node in "${@:2}"; do
    while is_running "$node" && ((SECONDS < until)); do sleep 0.02; done
    is_running "$node" && kill -KILL "${pids[$node]}" && say 'no answer'
    unset "pids[$node]"
  done
} 2>/dev/null

show() {
  local line=$1 key
  for key in "${keys[@]}"; do line=${line//"$key"/<key>}; done
  line=${line:0:300}
  printf '    %s\n' "${line//[^[:print:]]/?}"
}

# show_lines PREFIX LINE...: prints the first lines.
show_lines() {
  local line
  for line in "${@:2:10}"; do show "$1$line"; done
  (($# <= 11)) || show "$1... and $(($# - 11)) more"
}

step() {
  printf '%s\n' "$1"
  answer=()
}

say() { answer+=("$1"); }

# published_hashes HASH...: any other payload may be ciphertext with a random nonce, and is compared
# only by its length.
published_hashes() { published=" $* "; }

# Texts contain paths and differ by release. An error is therefore compared by its code, and the
# reason why a server has ended by its last word.
comparable() {
  local line
  for line; do
    case $line in
      error:*\(1????\)) line="error ${line##* }" ;;
      error:*) line=error ;;
      refused:* | crashed:*) line=${line% \[recovered*} line="ended ${line##*[ /]}" ;;
      message*' bytes, SHA-256 '*[0-9a-f])
        [[ ! $published || $published == *" ${line##* } "* ]] || line=${line%,*} ;;
    esac
    printf '%s\n' "$line"
  done
}

answered() {
  ((${#answer[@]})) || answer=(ok)
  show_lines '' "${answer[@]}"
  [[ $(comparable "${answer[@]}") == "$(comparable "$@")" ]] && return
  show_lines 'in the report: ' "$@"
  return 1
}

# seen LINE...: the reported answer to a step that leads up to the failure.
seen() { answered "$@" || ((++doubts)); }

# failure LINE...: the reported answer to a step that shows the failure.
failure() {
  if answered "$@"; then
    ((++repeated))
  elif [[ ${answer[-1]} =~ ^(no\ answer|error|refused|crashed) ]]; then
    ((++doubts))
  else
    ((++changed))
  fi
}

# note_leaks TEXT PATH...: looks for plaintext in the working directory.
note_leaks() {
  local file
  while IFS= read -r file; do
    leaks[$file]=yes
  done < <(cd "$work" && grep -rlsF -e "$1" -- "${@:2}")
}

# search TEXT PATH...: answers whether plaintext is found now, or was found earlier.
search() {
  note_leaks "$@"
  show_lines 'in ' "${!leaks[@]}"
  if ((${#leaks[@]})); then say found; else say 'not found'; fi
}

search_logs() { search "$1" "$work"/*.log; }

# Prints the warnings in the logs, and the files of the saved store that no longer exist.
show_aftermath() {
  local lines file
  mapfile -t lines < <(grep -ahsoE '(\[(WRN|ERR|FTL)\]|^panic:).*' "$work"/*.log)
  ((${#lines[@]} == 0)) || echo 'The server logged:'
  show_lines '' "${lines[@]}"
  [[ $original ]] || return
  lines=()
  shopt -s globstar
  for file in "$original"/**; do
    file=${file#"$original"/}
    [[ -f $original/$file && ! -e $work/store/$file ]] && lines+=("$file")
  done
  ((${#lines[@]} == 0)) || echo 'The server deleted:'
  show_lines '' "${lines[@]}"
}

# hand_over WHY: ends a script that cannot decide. On a terminal, a server first stays up.
hand_over() {
  show_aftermath
  if [[ -t 0 && -t 1 && $port ]] && ((${#pids[@]})); then
    read -r -t 3600 -p "The server listens on 127.0.0.1:$port. Press Enter to stop it. "
  fi
  give_up "$1"
}

conclude() {
  show_aftermath
  if ((repeated > 0 && changed + doubts == 0)); then
    printf '\nREPRODUCED: The server behaves as in the report.\n'
    exit 1
  fi
  ((doubts == 0)) || give_up 'The steps went differently, but the server may still be at fault.'
  ((${#nodes[@]} < 2)) || give_up 'The failure did not show, but it may depend on the leader.'
  [[ ! $depends_on_timing ]] || give_up 'The failure did not show, but it may depend on timing.'
  printf '\nNOT REPRODUCED: The server behaves differently. Compare its answers with\n'
  printf '"Expected" in REPORT.md.\n'
  exit 0
}
