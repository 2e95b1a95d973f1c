#!/bin/bash
# Registers the parts of ./check, runs them in lanes, and adds up their results. ./check sources this file.
# The lanes run side by side, and the parts of a lane one after another. They share their results through files.
# shellcheck disable=SC2154

names=() speeds=() lanes=() descriptions=()
selected=' '
results=target/check-results

# part NAME always|long|slow main|tools|filler DESCRIPTION: registers a part, which the function part_NAME runs.
part() {
  names+=("$1") speeds+=("$2") lanes+=("$3") descriptions+=("$4")
}

is_selected() {
  [[ $selected == *" $1 "* ]]
}

run_lanes() {
  rm -rf $results && mkdir -p $results || return 1
  # A pipeline, so that all lanes receive Ctrl-C.
  { run_lane filler >&3 | run_lane tools >&3 | run_lane main; } 3>&1
}

run_lane() {
  local i
  for i in "${!names[@]}"; do
    if [[ ${lanes[i]} == "$1" ]] && is_selected "${names[i]}"; then run_part "${names[i]}" "${descriptions[i]}" </dev/null; fi
  done
}

# run_part NAME DESCRIPTION. A part is ok only if it ran all of its checks, and they passed.
run_part() {
  local part=$1 status verdict=ok started=$SECONDS passed broken skipped
  echo "== $part: $2"
  rm -rf ./{*,*/*}/target/"$part"-reports
  : >"$results/$part.skipped"
  "part_$part" 2>&1 | label_lines "$part"
  status=$?
  read -r passed broken skipped < <(count_reports "$part")
  skipped=$((skipped + $(wc -l <"$results/$part.skipped")))
  if ((status != 0 || broken > 0)); then
    verdict=FAILED
  elif ((skipped > 0)); then
    verdict=skipped
    ((passed == 0)) || verdict="$passed passed, $skipped skipped"
  fi
  echo "== $part: $verdict, $((SECONDS - started)) s"
  echo "$passed $broken $skipped $((SECONDS - started)) $verdict" >"$results/$part"
}

label_lines() {
  local line
  while IFS= read -r line || [[ $line ]]; do printf '%-9s | %s\n' "$1" "$line"; done
}

# skip REASON: counts a check that the running part leaves out.
skip() {
  echo "SKIP $1"
  echo "$1" >>"$results/$part.skipped"
}

# once FUNCTION: the first part that needs a step runs it, and the others wait for its status.
once() {
  if mkdir "$results/$1.started" 2>/dev/null; then
    ("$1")
    echo $? >"$results/$1.status"
  fi
  await_result "$1.status" && return "$(<"$results/$1.status")"
}

await_lane() {
  local i
  for i in "${!names[@]}"; do
    if [[ ${lanes[i]} == "$1" ]] && is_selected "${names[i]}"; then await_result "${names[i]}" || return 1; fi
  done
}

# Fails if ./check itself has been killed.
await_result() {
  until [[ -s $results/$1 ]]; do
    kill -0 $$ 2>/dev/null && sleep 0.2 || return 1
  done
}

# Prints the end of the output, which must have the failures and the times, since a log may keep nothing else.
summarize() {
  local name ran='' times='' slowest failures passed broken skipped seconds verdict all_passed=0 all_broken=0 all_skipped=0
  for name in ${names[@]+"${names[@]}"}; do
    is_selected "$name" || continue
    read -r passed broken skipped seconds verdict <"$results/$name" || { failed+=" $name" && continue; }
    [[ $verdict != FAILED ]] || failed+=" $name"
    all_passed=$((all_passed + passed)) all_broken=$((all_broken + broken)) all_skipped=$((all_skipped + skipped))
    ran+=" $name" times+="$name $seconds, "
  done
  slowest=$(slowest_classes "$ran") failures=$(failed_tests "$ran")
  [[ ! $slowest ]] || printf '== the slowest test classes, in seconds:\n%s\n' "$slowest"
  [[ ! $failures ]] || printf '== failed tests (their output is in MODULE/target/*-reports):%s\n' "$failures"
  echo "== seconds: ${times}total $SECONDS"
  [[ ! $failed ]] || echo "FAILED:$failed"
  echo "$all_passed passed, $all_broken failed, $all_skipped skipped"
  [[ ! $failed ]]
}
