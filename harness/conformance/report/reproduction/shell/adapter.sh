
# An adapter, which reads requests and writes answers as lines of JSON.

requests=0

use_adapter() {
  adapter=$1
  [[ $adapter ]] || give_up "The adapter's command is missing. Usage: bash reproduce.sh COMMAND"
}

launch() {
  rm -f "$work/requests" "$work/answers"
  mkfifo "$work/requests" "$work/answers"
  bash -c "exec env $adapter" <"$work/requests" >"$work/answers" 2>>"$work/adapter.log" &
  pids[adapter]=$!
  disown 2>/dev/null
  exec 3>"$work/requests" 4<"$work/answers"
  ask "$hello" >/dev/null
  ((${#answer[@]} == 0)) || give_up 'The adapter does not answer. Usage: bash reproduce.sh COMMAND'
}

# ask JSON: sends a request with a new id, and prints the answer.
ask() {
  local line=${1/'"{store}"'/"\"$work/store\""}
  [[ ${pids[adapter]} ]] || launch
  printf '{"id":%d,%s\n' $((++requests)) "${line:1}" >&3
  IFS= read -r -t "$limit" -u 4 line || { line='no answer'; say "$line"; }
  [[ $line == 'no answer' || $line =~ \"(error|unimplemented)\":\ *\"[^\"] ]] &&
    ((++refusals))
  show "$line"
}

# reported LINE...: prints the reported answer. Only whether the step was refused is compared.
reported() {
  local was_refused=0
  [[ ${!#} =~ ^(no\ answer|error|refused|crashed) ]] && was_refused=1
  ((was_refused == (refusals > 0))) || ((++doubts))
  refusals=0
  [[ $1 == ok ]] || show_lines 'in the report: ' "$@"
}
