#!/bin/bash
# Reads the JUnit reports in the modules' target directories. ./check sources this file.

# Requires a report for every test file of a module that is neither long nor slow. This catches a module whose tests did not run, a
# test that crashed its JVM, and a test whose name or package matches no pattern.
has_all_reports() {
  local file count=0 result=0
  while IFS= read -r file; do
    grep -qE '@Tag\("(long|slow)"\)|^(public )?(abstract|sealed|interface)' "$file" && continue
    count=$((count + 1))
    has_report "$file" || result=1
  done < <(grep -rlE --include='*.java' '^ +@(Test|ParameterizedTest|TestFactory|RepeatedTest)' "$1/src")
  printf '   %-10s %3d test classes\n' "$1" "$count"
  return $result
}

has_failures() {
  grep -rqsE --include='TEST-*.xml' '<testsuites? [^>]*(errors|failures)="[1-9]' "$1"/target/*-reports
}

has_report() {
  local name=${1##*/}
  compgen -G "${1%%/*}/target/*-reports/TEST-*.${name%.java}[.$]*xml" >/dev/null && return
  echo "did not run: $1"
  return 1
}

# Adds up the test suites whose reports are newer than a file.
count_reports() {
  local tests errors failures skips
  read -r tests errors failures skips < <(
    find ./*/target -path '*-reports/TEST-*.xml' -newer "$1" -exec grep -ohE -m1 '<testsuites? [^>]*>' {} + 2>/dev/null \
      | awk '
          function number(name) { return match($0, " " name "=\"[0-9]+\"") ? substr($0, RSTART + length(name) + 3, RLENGTH) + 0 : 0 }
          { tests += number("tests"); errors += number("errors"); failures += number("failures"); skips += number("skipped") }
          END { print tests + 0, errors + 0, failures + 0, skips + 0 }'
  )
  passed=$((passed + tests - errors - failures - skips))
  broken=$((broken + errors + failures))
  skipped=$((skipped + skips))
}

# Prints each failed test in the reports that are newer than a file: its name, the start of its message and its line.
failed_tests() {
  # shellcheck disable=SC2016
  find ./*/target -path '*-reports/TEST-*.xml' -newer "$1" -exec awk '
    function text(name, line) { line = $0; return sub(".* " name "=\"", "", line) && sub(/".*/, "", line) ? line : "" }
    /<testcase / { class = text("classname"); test = text("name"); wanted = 0 }
    /<(failure|error)[ >]/ { printf "\n%s.%s: %s %s", class, test, text("type"), substr(text("message"), 1, 300); wanted = 1 }
    wanted && index($0, "at " class) { printf "\n%s", $0; wanted = 0 }' {} + 2>/dev/null
}

# Prints the 30 slowest test classes in the reports that are newer than a file. Classes run side by side, so the times overlap.
slowest_classes() {
  # shellcheck disable=SC2016
  find ./*/target -path '*-reports/TEST-*.xml' -newer "$1" -exec awk '
    FNR == 1 { found = 0 }
    !found && /<testsuite / && match($0, / time="[0-9.,]+"/) {
      found = 1
      seconds = substr($0, RSTART + 7, RLENGTH - 8); gsub(/,/, "", seconds)
      class = FILENAME; gsub(/.*TEST-(io\.jangada\.)?|\.xml$/, "", class)
      printf "%7.1f %s\n", seconds, class
    }' {} + 2>/dev/null | sort -rn | sed -n 1,30p
}
