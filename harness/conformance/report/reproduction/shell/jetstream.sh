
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

# Answers with the message in the latest reply.
say_message() {
  local sequence
  text data
  base64 -d <<<"$value" >"$work/in"
  number seq
  sequence=$value
  text subject
  describe "$sequence" "$value"
  say "$description"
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
    say_message
    number seq
    next=$((value + 1)) how=$skip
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
  local parts sequence at
  numbers=()
  api "CONSUMER.INFO.$1.$2" || return
  printf '{"batch":%s,"no_wait":true}' "$3" >"$work/out"
  send "\$JS.API.CONSUMER.MSG.NEXT.$1.$2" "$inbox.pull"
  while ((${#answer[@]} < $3)) && next_message 3 && [[ $reply ]]; do
    IFS=. read -r -a parts <<<"$reply"
    at=$((${#parts[@]} == 9 ? 5 : 7))
    sequence=${parts[at]}
    numbers+=("${parts[at+3]} pending, delivery ${parts[at-1]}, consumer sequence ${parts[at+1]}")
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

# require_series NAME MINOR-VERSION
require_series() { connect && json='' && require_feature "$1" "$2" none; }

# find_time STREAM SEQUENCE: {time} in the next lookup is that of the first message from there on.
find_time() {
  local answer
  moment=2200-01-01T00:00:00Z
  api "STREAM.MSG.GET.$1" "{\"seq\":$2,\"next_by_subj\":\">\"}" && text time && moment=$value
}

# get_message STREAM JSON
get_message() {
  if api "STREAM.MSG.GET.$1" "${2/'{time}'/$moment}"; then
    say_message
  elif [[ ${answer[-1]} == *'(10037)' ]]; then
    answer=('no messages')
  fi
}

# header NAME: sets value to the last header of this name in the latest message.
header() {
  [[ $(<"$work/headers") =~ .*$'\n'$1:\ ([^$'\r']*) ]] && value=${BASH_REMATCH[1]}
}

# get_directly STREAM JSON: a batch ends with the status 204, and 404 means that nothing matches.
get_directly() {
  local sequence pending status key=''
  numbers=()
  printf %s "${2/'{time}'/$moment}" >"$work/out"
  [[ $2 =~ \"last_by_subj\":\"([^\"*\>]+)\" ]] && key=.${BASH_REMATCH[1]} && : >"$work/out"
  request "\$JS.API.DIRECT.GET.$1$key" || return
  while :; do
    header Nats-Num-Pending && pending=$value && header Nats-Last-Sequence &&
      numbers+=("$pending pending, after $value")
    header Nats-Sequence || break
    sequence=$value
    header Nats-Subject
    describe "$sequence" "$value"
    say "$description"
    [[ $2 =~ \"(batch|multi_last)\": ]] || return 0
    next_message "$limit" || { say 'no answer'; return; }
  done
  read -r _ status _ <"$work/headers"
  [[ $status == [24]04* ]] || say "error: the lookup ended with the status $status"
  ((${#answer[@]})) || say 'no messages'
}

# Adds the numbers that came with the latest fetch or batch to the answer.
say_numbers() { answer+=("${numbers[@]}"); }

# member PATH: sets value to a member of the latest reply, such as state.messages, or to 0 if it
# is unset.
member() {
  local rest=${json//'\u003e'/>} name pattern='^ ?("([^"]*)"|(\[[^]]*\]|\{[^}]*\}|[^],}]*))'
  value=0
  for name in ${1//./ }; do
    [[ $rest == *"\"$name\":"* ]] || return 0
    rest=${rest#*"\"$name\":"}
  done
  [[ $rest =~ $pattern ]] && value=${BASH_REMATCH[2]}${BASH_REMATCH[3]}
  case $value in '' | -1 | false | null | none) value=0 ;; esac
}

# ask ENDPOINT JSON PATH
ask() { api "$1" "$2" && member "$3" && say "$3 is $value"; }

# list_stream STREAM FILTER: answers with the count of each subject, and the deleted sequences.
list_stream() {
  local sequence
  api "STREAM.INFO.$1" "{\"subjects_filter\":\"$2\",\"deleted_details\":true}" || return
  member state.subjects
  while [[ $value =~ \"([^\"]*)\":([0-9]+)(.*) ]]; do
    say "message 0 on ${BASH_REMATCH[1]}: \"${BASH_REMATCH[2]}\""
    value=${BASH_REMATCH[3]}
  done
  member state.deleted
  for sequence in ${value//[^0-9]/ }; do ((sequence)) && say "message $sequence on : \"\""; done
  ((${#answer[@]})) || say 'no messages'
}

# compare_time STREAM first|last: compares the time in the stream's state with that of the message.
compare_time() {
  local reported
  api "STREAM.INFO.$1" && member "state.$2_ts" && reported=$value && member "state.$2_seq" &&
    api "STREAM.MSG.GET.$1" "{\"seq\":$value}" && text time || return
  if [[ $value == "$reported" ]]; then say 'the times agree'; else say 'the times differ'; fi
}

# count_with_consumer STREAM CONFIGURATION
count_with_consumer() {
  ask "CONSUMER.CREATE.$1.counter" "{\"stream_name\":\"$1\",\"config\":$2}" num_pending &&
    api "CONSUMER.DELETE.$1.counter"
}

# count_directly STREAM JSON: turns direct gets on, and asks for a batch of one message.
count_directly() {
  local before=("${answer[@]}") config count=0
  api "STREAM.INFO.$1" || return
  config=${json#*'"config":'} config=${config%%',"created":'*}
  [[ $config == *'"allow_direct":true'* ]] ||
    api "STREAM.UPDATE.$1" "${config/'"allow_direct":false'/'"allow_direct":true'}" || return
  answer=()
  get_directly "$@"
  [[ ${answer[-1]} == message* ]] && count=$((${numbers[-1]%% *} + 1))
  [[ ${answer[-1]} =~ ^(no\ )?message ]] && answer=("num_pending is $count")
  answer=("${before[@]}" "${answer[@]}")
}

# send_new SUBJECT STREAM [CONSUMER]: answers whether a new message reaches the stream or consumer.
send_new() {
  local new='published by the script' result='does not arrive'
  publish "$1" '' "$new" || return
  sleep 3
  answer=()
  if [[ $3 ]]; then fetch "$2" "$3" 10000; else read_stream "$2"; fi || return
  [[ ${answer[*]} == *"$new"* ]] && result=arrives
  answer=("the new message $result")
}
