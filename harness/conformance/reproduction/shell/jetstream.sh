
# A JetStream client.

features=',"headers":true,"no_responders":true'
declare -A ack_subjects=()

on_message() { :; }
leave() { :; }

# log_in [USER PASSWORD]
log_in() { login=${1:+",\"user\":\"$1\",\"pass\":\"$2\""} inbox=''; }

# number NAME and text NAME: set value to a member of the latest reply.
number() { [[ $json =~ \"$1\":\ ?([0-9]+) ]]; value=${BASH_REMATCH[1]:-0}; }
text() { [[ $json =~ \"$1\":\ ?\"([^\"]*) ]]; value=${BASH_REMATCH[1]}; }

# call SUBJECT [HEADERS]: a request whose reply is JSON. It returns 1 after an error, and 2 without
# a reply. A cluster is asked again while it has no leader.
call() {
  local error until=$((SECONDS + limit))
  while :; do
    request "$@" || return 2
    json=$(<"$work/in") error='no responders'
    [[ $json && ! $json =~ ^\{(\"type\":\"[^\"]*\",)?\"error\" ]] && return
    [[ $json ]] && text description && error=$value && number err_code && error+=" ($value)"
    ((${#nodes[@]} > 1 && SECONDS < until)) || break
    [[ $error =~ ^no\ responders|\(10(005|008|009|118|119)\)$ ]] || break
    sleep 0.5
  done
  say "error: $error"
  return 1
}

# api ENDPOINT [JSON]
api() {
  printf %s "$2" >"$work/out"
  call "\$JS.API.$1"
}

# require_feature NAME MINOR-VERSION MEMBER: an older release may ignore the member of a
# configuration, which is then missing from its reply.
require_feature() {
  [[ $json != *"\"$3\":"* && $greeting =~ \"version\":\"2\.([0-9]+) ]] || return 0
  ((10#${BASH_REMATCH[1]} >= $2)) || give_up "The server is too old for $1 (2.$2 is needed)."
}

# Waits until a cluster has had the time to elect its leaders and to replicate.
settle() {
  local answer until=$((SECONDS + limit)) limit=1
  ((${#pids[@]} * 2 > ${#nodes[@]})) || return
  until api STREAM.LIST && [[ $json != *'"missing":["'* ]] || ((SECONDS > until)); do sleep 1; done
  sleep 3
}

# open_bucket STREAM JSON: creates the stream unless it exists, as client libraries do.
open_bucket() {
  api "STREAM.INFO.$1" && return
  [[ ${answer[-1]} == *'(10059)' ]] && answer=() && api "STREAM.CREATE.$1" "$2"
}

# publish SUBJECT HEADERS PAYLOAD...
publish() {
  local each
  for each in "${@:3}"; do
    payload "$each" >"$work/out"
    call "$1" "$2" || return
    number seq
    say "acknowledged as message $value"
  done
}

# read_stream STREAM [FIRST [COUNT]]: FIRST is a sequence or "last". If the server finds no next
# message, each sequence is asked for, because a damaged message hides those after it.
read_stream() {
  local next=${2:-1} last holes=0 skip=',"next_by_subj":">"' how
  api "STREAM.INFO.$1" || return
  number last_seq
  last=$value how=$skip
  [[ $next == last ]] && next=$last
  while ((next > 0 && next <= last && ${#answer[@]} < ${3:-last} && holes < 20000)); do
    api "STREAM.MSG.GET.$1" "{\"seq\":$next$how}"
    case $? in
      1) unset 'answer[-1]'; [[ $how ]] || ((++next, ++holes)); how=''; continue ;;
      2) return ;;
    esac
    text data
    base64 -d <<<"$value" >"$work/in"
    number seq
    next=$((value + 1)) how=$skip
    text subject
    describe $((next - 1)) "$value"
    say "$description"
  done
  ((${#answer[@]})) || say 'no messages'
}

# remove_messages STREAM NO-ERASE SEQUENCE...
remove_messages() {
  local sequence
  for sequence in "${@:3}"; do
    api "STREAM.MSG.DELETE.$1" "{\"seq\":$sequence,\"no_erase\":$2}" || return
  done
}

# fetch STREAM CONSUMER COUNT
fetch() {
  local parts sequence
  api "CONSUMER.INFO.$1.$2" || return
  printf '{"batch":%s,"no_wait":true}' "$3" >"$work/out"
  send "\$JS.API.CONSUMER.MSG.NEXT.$1.$2" "$inbox.pull"
  while ((${#answer[@]} < $3)) && next_message 3 && [[ $reply ]]; do
    IFS=. read -r -a parts <<<"$reply"
    sequence=${parts[${#parts[@]} == 9 ? 5 : 7]}
    ack_subjects[$login.$1.$2.$sequence]=$reply
    describe "$sequence" "$subject"
    say "$description"
  done
  ((${#answer[@]})) || say 'no messages'
  # Closing the connection withdraws a request that is still open.
  exec 3>&-
  inbox=''
}

# acknowledge STREAM CONSUMER REPLY SEQUENCE...
acknowledge() {
  local sequence to
  printf %s "$3" >"$work/out"
  for sequence in "${@:4}"; do
    to=${ack_subjects[$login.$1.$2.$sequence]}
    [[ $to ]] || { say 'error: the message was not fetched'; return; }
    request "$to" || return
  done
}

# await_stream STREAM MESSAGES LAST-SEQUENCE: MESSAGES may be "any".
await_stream() {
  local until=$((SECONDS + limit))
  while ((SECONDS < until)); do
    api "STREAM.INFO.$1" || return
    number messages
    [[ $2 == any || $2 == "$value" ]] && number last_seq && ((value >= $3)) && return
    sleep 0.1
  done
  say 'error: the stream does not reach that state'
}

# reload NEW-FILE FILE-IN-USE
reload() {
  local before until=$((SECONDS + limit)) result='(Reloaded|Failed to reload) server configuration'
  before=$(grep -acE "$result" "$work/server.log")
  cp -f "$here/$1" "$work/$2"
  is_running server && kill -HUP "${pids[server]}"
  while is_running server && ((SECONDS < until)); do
    (($(grep -acE "$result" "$work/server.log") > before)) && return
    sleep 0.05
  done
  say 'no answer'
}
