# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # ./test has the variables.
# Sourced by ./test: runs built tests and other checks from two queues, longest first.
#
# Tests in real time mostly wait, so several run at once. Simulations run beside them with the lowest priority:
# they take the processor time that is left, and cause no missed timeouts.
# A queue is a file in target/tests. Each line is a job: its name, and its command.

computing_modules='^(modules/(crdt|core|testkit)|tests/(simulator|fuzz))/'
real_waits='Await\.|ProcessBuilder|TimeUnit\.|HttpProgram'
queues=target/tests
failed_jobs=target/failed-jobs.txt
processors=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2)

empty_queues() {
  rm -rf $queues
  mkdir -p $queues
  : >$queues/computing
  : >$queues/real-time
}

# plan_jobs TIMES AWK_OPTION...: reads the paths of test classes, and prints their jobs.
plan_jobs() {
  awk 'NR == FNR { seconds[$2] = $1; next }
    { class = $0; sub(".*/src/test/java/", "", class); sub(/\.java$/, "", class); gsub("/", ".", class)
      print (class in seconds ? seconds[class] : 0.3), $0, class }' "$1" - |
    sort -rn | awk "${@:2}" -f scripts/plan-jobs.awk | sort -rn | sed 's/^[^ ]* //'
}

# queue_tests FILES TIMES OPTIONS [OPTIONS_OF_SIMULATIONS]: the files are those of test classes, and the options those of scripts/run-tests.sh.
# The simulations of a module share one JVM, which has compiled their code.
queue_tests() {
  local file computing='' others=''
  while read -r file; do
    if [[ $file =~ $computing_modules ]] && ! grep -qE "$real_waits" "$file"; then computing+=$file$'\n'; else others+=$file$'\n'; fi
  done < <(grep . <<<"$1")
  # A simulation can get no processor time for many minutes.
  printf %s "$computing" |
    plan_jobs "$2" -v "options=$3 ${4:-} -Djunit.jupiter.execution.timeout.default=1h" -v size=100000 -v kind=-computing >>$queues/computing
  printf %s "$others" | plan_jobs "$2" -v "options=$3" >>$queues/real-time
}

# run_queue NAME AT_ONCE PREFIX...
run_queue() {
  [ ! -s "$queues/$1" ] || awk '{ print $1 }' "$queues/$1" | "${@:3}" xargs -n 1 -P "$2" scripts/run-job.sh "$queues/$1"
}

# repetition JOB...: prints the job that repeats what has failed in this one.
repetition() {
  local word report=$queues/$1/TEST-junit-jupiter.xml failures=
  [ ! -f "$report" ] || failures=$(awk -f scripts/failed-tests.awk "$report")
  for word in "$@"; do
    [[ -n $failures && $word =~ ^--(select-class|include-methodname)= ]] || printf '%s ' "$word"
  done
  printf '%s\n' "$failures" | sed 's/^ //'
}

run_queues() {
  local queue job
  run_queue computing "$processors" nice -n 19 &
  run_queue real-time $((${TESTS_AT_ONCE:-2 * processors + 1})) env
  wait

  : >$failed_jobs
  for queue in computing real-time; do
    while read -ra job; do
      [ -f "$queues/${job[0]}/passed" ] || echo "$queue $(repetition "${job[@]}" | sed 's/ *$//')" >>$failed_jobs
    done <$queues/$queue
  done
  [ ! -s $failed_jobs ] || status=1
  count_reports $queues
}

queue_failed_jobs() {
  local queue job
  while read -r queue job; do echo "$job" >>"$queues/$queue"; done <$failed_jobs
}
