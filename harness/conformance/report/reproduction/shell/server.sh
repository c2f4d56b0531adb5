
# Server processes, and the NATS protocol on file descriptor 3.

nodes=(server)
declare -A ports=() log_starts=()
cluster_port=$((20000 + RANDOM % 1000 * 10))  # The first of the ports between nodes.
port='' inbox='' login='' requests=0 probes_port='' last_start='' greeting=''

# use_server PROGRAM [ARGUMENT...]: chooses the server. The arguments make it print its release.
use_server() {
  server=$(PATH=$PATH:/usr/sbin type -P -- "$1") ||
    give_up "The program $1 was not found. Usage: bash reproduce.sh PATH-TO-SERVER"
  [[ $server == /* ]] || server=$PWD/$server
  (($# == 1)) || timeout "$limit" "$server" "${@:2}"
}

# The log of a node since its latest start.
log_of() { tail -c "+$((log_starts[$1] + 1))" "$work/$1.log"; }

# launch NODE FUNCTION READY-TEXT: runs a server, and fails if it does not become ready.
launch() {
  local attempt until
  for attempt in 1 2 3 4 5; do
    port=$((10000 + RANDOM % 10000)) until=$((SECONDS + limit))
    cp -f "$here"/*.conf "$work" 2>/dev/null
    : >>"$work/$1.log"
    log_starts[$1]=$(wc -c <"$work/$1.log")
    (cd "$work" && "$2") >>"$work/$1.log" 2>&1 </dev/null 3>&- &
    pids[$1]=$! ports[$1]=$port
    disown 2>/dev/null
    while is_running "$1" && ((SECONDS < until)); do
      sleep 0.05
      log_of "$1" | grep -aqF -e "$3" && return
      [[ $probes_port ]] && read -r -t 1 2>/dev/null <"/dev/tcp/127.0.0.1/$port" && return
    done
    log_of "$1" | grep -aq 'address already in use' || return 1
  done
  give_up "No free port was found in $attempt attempts."
}

say_end_of() {
  local panic
  if panic=$(log_of "$1" | grep -aE -m 1 '^(panic|fatal error): '); then
    say "crashed: $panic"
  elif ((${#nodes[@]} == 1)) && [[ $was_ready ]]; then
    say "crashed: $(log_of "$1" | tail -n 1)"
  else
    say "refused: $(log_of "$1" | tail -n 1)"
  fi
}

# start FUNCTION [NODE]
start() {
  local node=${2:-server}
  was_ready='' last_start=$1
  launch "$node" "$1" "$ready" && was_ready=yes && return
  ((${#answer[@]} == 0)) || return
  if is_running "$node"; then say 'no answer'; else say_end_of "$node"; fi
}

# starts_afresh FUNCTION: whether the server starts on an empty store, and does not end at once.
starts_afresh() (
  work=$work/control cluster_port=$((cluster_port + 5)) pids=()
  trap 'halt KILL control; rm -rf "$work"' EXIT
  mkdir -p "$work/store" && launch control "$1" "$ready" && sleep 0.3 && is_running control
)

# start_failure PLAIN-FUNCTION COUNTS LINE: the reported answer to a start that shows the failure.
# A server that fails even on an empty store is broken, or refuses the settings. COUNTS says when
# the latter is the failure itself: always, if-crashed or never.
start_failure() {
  [[ ${answer[*]} =~ ^(refused|crashed) ]] || { failure "$3"; return; }
  answered "$3"
  starts_afresh "$1" || give_up 'The server does not start even with plain settings.'
  if [[ $3 == ok && ${answer[0]} == refused* ]]; then
    ((++changed))
  elif [[ ! $3 =~ ^(refused|crashed) ]]; then
    ((++doubts))
  elif [[ $2 == always || ($2 == if-crashed && ${answer[0]} == crashed*) ]]; then
    ((++repeated))
  else
    starts_afresh "$last_start" ||
      give_up 'The server does not start with these settings even on an empty store.'
    ((++repeated))
  fi
}

# stop SIGNAL [NODE...]
stop() {
  (($# > 1)) || set -- "$1" "${nodes[@]}"
  [[ $1 == KILL ]] || leave
  halt "$@"
  exec 3>&-
  inbox=''
}

# Gives a server the time to end by itself. If it does, that is the answer of the step.
await_end() {
  local node until=$((SECONDS + 5))
  while ((SECONDS < until)); do
    for node in "${nodes[@]}"; do
      [[ ${pids[$node]} ]] && ! is_running "$node" || continue
      answer=()
      say_end_of "$node"
      return
    done
    sleep 0.05
  done
}

check_warnings() {
  local node
  for node in "${!log_starts[@]}"; do
    log_of "$node" | grep -aqE '\[(WRN|ERR|FTL)\]' && say 'a warning' && return
  done
  say 'no warning'
}

connect() {
  local node
  [[ $inbox ]] && return
  for node in broker "${nodes[@]}" ''; do
    [[ $node ]] || return
    is_running "$node" && break
  done
  port=${ports[$node]}
  { exec 3<>"/dev/tcp/127.0.0.1/$port"; } 2>/dev/null && read -r -t "$limit" -u 3 || return
  greeting=$REPLY
  [[ $REPLY != *'"tls_required":true'* ]] || give_up 'The server requires TLS.'
  inbox=_INBOX.$RANDOM$RANDOM
  printf 'CONNECT {"verbose":false%s}\r\nSUB %s.> 1\r\n' "$features$login" "$inbox" >&3
}

# send SUBJECT REPLY [HEADERS]: publishes the file "out".
send() {
  local size headers=${3:+$'NATS/1.0\r\n'$3$'\r\n'}
  size=$(wc -c <"$work/out")
  if [[ $headers ]]; then
    printf 'HPUB %s %d %d\r\n%s' "$1 $2" ${#headers} $((${#headers} + size)) "$headers"
  else
    printf 'PUB %s %d\r\n' "$1${2:+ $2}" $((size))
  fi
  cat "$work/out" && printf '\r\n'
} 2>/dev/null >&3

# read_bytes COUNT: copies bytes from the connection. Bash reads one byte at a time, which is faster
# than starting a process only for short messages. A variable cannot hold zero bytes.
read_bytes() {
  local left=$1 part
  if ((left > 4096)); then
    timeout "$limit" head -c "$left" <&3 >"$work/part" &&
      (($(wc -c <"$work/part") == left)) && cat "$work/part"
    return
  fi
  while ((left > 0)); do
    IFS= read -r -d '' -n "$left" -t "$limit" -u 3 part || return
    printf %s "$part"
    (((left -= ${#part}) == 0)) || printf '\0'
    ((left--))
  done
  return 0
}

# next_message SECONDS: sets subject and reply, and writes the payload to the file "in".
next_message() {
  local words count header_size until=$((SECONDS + limit))
  while ((SECONDS <= until)) && IFS=$' \r' read -r -t "$1" -u 3 -a words; do
    case ${words[0]} in
      PING) printf 'PONG\r\n' >&3; continue ;;
      MSG) count=5 header_size=0 ;;
      HMSG) count=6 header_size=${words[-2]} ;;
      -ERR)
        [[ $login || ${words[1]} != *Authorization ]] || give_up 'The server requires a login.'
        continue ;;
      *) continue ;;
    esac
    [[ $header_size${words[-1]} != *[^0-9]* ]] || return
    subject=${words[1]} reply=''
    ((${#words[@]} < count)) || reply=${words[3]}
    read_bytes "$header_size" >"$work/headers" &&
      read_bytes $((words[-1] - header_size)) >"$work/in"
    return
  done 2>/dev/null
  return 1
}

# request SUBJECT [HEADERS]: sends the file "out", and waits for the reply.
request() {
  local id=$((++requests)) until=$((SECONDS + limit))
  if connect && send "$1" "$inbox.$id" "$2"; then
    while ((SECONDS <= until)) && next_message "$limit"; do
      [[ $subject == "$inbox.$id" ]] && return
      on_message
    done
  fi
  say 'no answer'
  return 1
}

# Prints a payload, which is given as text or as @FILE.
payload() { if [[ $1 == @* ]]; then cat "$here/${1#@}"; else printf %s "$1"; fi; }

# describe SEQUENCE SUBJECT: sets description for the message whose payload is in the file "in".
describe() {
  local text
  if IFS= read -r -d '' -n 61 text <"$work/in" || [[ $text == *[^[:print:]]* ]]; then
    text=$(sha256sum <"$work/in")
    description="message $1 on $2: $(($(wc -c <"$work/in"))) bytes, SHA-256 ${text:0:12}"
  else
    description="message $1 on $2: \"$text\""
  fi
}
