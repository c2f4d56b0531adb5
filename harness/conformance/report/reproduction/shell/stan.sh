
# A NATS Streaming client. Protocol buffers are held as text, with \xNN for each byte.

features='' own_client=atrest own_inbox='' subscriptions=0
quiet=${QUIET:-2}  # After this many seconds of silence, no more messages are expected.
declare -A numbers=()  # The numbers of the subscriptions, by name.

escaped() {
  local bytes
  bytes=$(od -An -v -tx1)
  [[ -z $bytes ]] || printf '\\x%s' $bytes
}

varint() {
  local n=$1
  for (( ; n > 127; n >>= 7)); do printf '\\x%02x' $((n & 127 | 128)); done
  printf '\\x%02x' "$n"
}

# Each of these prints a field: FUNCTION NUMBER VALUE.
int() { varint $(($1 << 3)); varint "$2"; }
bytes() { [[ -z $2 ]] || { varint $(($1 << 3 | 2)); varint $((${#2} / 4)); printf %s "$2"; }; }
str() { [[ -z $2 ]] || bytes "$1" "$(printf %s "$2" | escaped)"; }

take_varint() {
  local byte=128 bits
  for ((value = bits = 0; byte > 127 && at < ${#data}; bits += 7, at += 4)); do
    byte=$((16#${data:at+2:2}))
    ((value |= (byte & 127) << bits))
  done
}

# Decodes the file "in" into the array fields.
decode() {
  local data at=0 tag value
  data=$(escaped <"$work/in") fields=()
  while ((at < ${#data})); do
    take_varint
    tag=$value
    take_varint
    fields[tag >> 3]=$value
    (((tag & 7) == 2 && value >= 0)) && fields[tag >> 3]=${data:at:value*4} at=$((at + value * 4))
  done
}

field() { printf %b "${fields[$1]}"; }

# call SUBJECT ERROR-FIELD MESSAGE
call() {
  printf %b "$3" >"$work/out"
  request "$1" || return
  decode
  [[ -z ${fields[$2]} ]] || { say "error: $(field "$2")"; return 1; }
}

send_ack() {
  printf %b "$(str 1 "${channels[$1]}"; int 2 "$2")" >"$work/out"
  send "${ack_inboxes[$1]}" ''
}

# Answers a heartbeat, or notes a delivery.
on_message() {
  local number=${subject##*.}
  [[ $subject == *.heartbeat ]] && printf 'PUB %s 0\r\n\r\n' "$reply" >&3
  [[ $subject == *.delivery.* && $number != *[^0-9]* ]] || return
  decode
  field 4 >"$work/in"
  describe "${fields[1]:-0}" "$(field 2)"
  deliveries[number]+=$description$'\n'
  [[ ${ack_modes[number]} == manual ]] || send_ack "$number" "${fields[1]:-0}"
}

connect_client() {
  connect
  call "_STAN.discover.$cluster_id" 5 "$(str 1 "$1"; str 2 "$inbox.heartbeat")" || return
  to_publish=$(field 1) to_subscribe=$(field 2) to_unsubscribe=$(field 3)
  to_disconnect=$(field 4) to_close=$(field 6)
}

disconnect_client() { call "$to_disconnect" 1 "$(str 1 "$1")"; }

has_own_client() { [[ $inbox && $own_inbox == "$inbox" ]]; }
need_own_client() { has_own_client || { connect_client "$own_client" && own_inbox=$inbox; }; }

leave() {
  local answer
  has_own_client && disconnect_client "$own_client"
}

# The nodes of a cluster talk through a NATS server, which must be the same for all of them.
broker() { PATH=$PATH:/usr/sbin exec nats-server -a 127.0.0.1 -p "$port"; }
start_broker() {
  launch broker broker 'Server is ready' || give_up 'The cluster needs nats-server in PATH.'
  cluster_port=$port
}

# Waits until a cluster has had the time to elect its leader and to replicate.
settle() {
  local answer until=$((SECONDS + limit)) limit=3
  (((${#pids[@]} - 1) * 2 > ${#nodes[@]})) || return
  until need_own_client || ((SECONDS > until)); do sleep 1; done
  sleep 2
}

# publish CHANNEL CLIENT PAYLOAD...: the client may be empty.
publish() {
  local each
  [[ $2 ]] || need_own_client || return
  for each in "${@:3}"; do
    call "$to_publish.$1" 2 "$(str 1 "${2:-$own_client}"; str 2 "$inbox.$requests"; str 3 "$1"
      bytes 5 "$(payload "$each" | escaped)")" || return
    say acknowledged
  done
}

# subscribe NAME CLIENT CHANNEL FROM START DURABLE QUEUE MAX-IN-FLIGHT ACK-WAIT auto|manual
# FROM is the protocol's start position, and START is its sequence or its nanoseconds.
subscribe() {
  local number=$((++subscriptions))
  numbers[$1]=$number clients[number]=$2 channels[number]=$3 ack_modes[number]=${10}
  call "$to_subscribe" 3 "$(str 1 "$2"; str 2 "$3"; str 3 "$7"; str 4 "$inbox.delivery.$number"
    int 5 "$8"; int 6 "$9"; str 7 "$6"; int 10 "$4"; int $(($4 == 2 ? 12 : 11)) "$5")" || return
  ack_inboxes[number]=$(field 2)
}

drain() {
  local until=$((SECONDS + 10 * limit))
  while ((SECONDS < until)) && next_message "$quiet"; do on_message; done
}

# receive NAME [COUNT]
receive() {
  local number=${numbers[$1]}
  [[ ${ack_inboxes[number]} ]] || { say 'error: there is no such subscription'; return; }
  drain
  mapfile -t -n "${2:-0}" answer < <(printf %s "${deliveries[number]:-no messages}")
  deliveries[number]=''
}

# acknowledge NAME SEQUENCE...
acknowledge() {
  local sequence
  for sequence in "${@:2}"; do send_ack "${numbers[$1]}" "$sequence"; done
  drain
}

end_subscription() {
  local n=${numbers[$2]}
  call "$1" 3 "$(str 1 "${clients[n]}"; str 2 "${channels[n]}"; str 3 "${ack_inboxes[n]}")"
}
unsubscribe() { end_subscription "$to_unsubscribe" "$1"; }
close_subscription() { end_subscription "$to_close" "$1"; }

# read_channel CHANNEL [FROM START [COUNT]]
read_channel() {
  need_own_client && subscribe .read "$own_client" "$1" "${2:-4}" "${3:-0}" '' '' 1024 30 auto &&
    receive .read "$4" && unsubscribe .read
}
