#!/bin/bash
# Reads the JUnit reports, which each part leaves in the modules' folders target/PART-reports. ./check sources this file.
# shellcheck disable=SC2154

# Requires a report for every test file of a module that this run takes. This catches a module whose tests did not run, a test
# that crashed its JVM, and a test whose name or package matches no pattern.
has_all_reports() {
  local files
  files=$(expected_tests "$1")
  printf '%-10s %3d test classes\n' "${1##*/}" "$(grep -c . <<<"$files")"
  has_reports <<<"$files"
}

expected_tests() {
  # shellcheck disable=SC2016
  find "$1/src" -name '*.java' -exec awk -v wanted="$wanted" '
    function finish() { if (!elsewhere && (is_long ? wanted ~ /long/ : has_test && !has_tag)) print file }
    FNR == 1 { finish(); file = FILENAME; has_test = has_tag = is_long = elsewhere = 0 }
    /^ +@(Test|ParameterizedTest|TestFactory|RepeatedTest)/ { has_test = 1 }
    /^ *@Tag\("(long|slow)"\)/ { has_tag = 1 }
    /^@Tag\("long"\)/ { is_long = 1 }
    /^(public )?(abstract|sealed|interface)|^@Tag\("exclusive"\)/ { elsewhere = 1 }
    END { finish() }' {} +
}

has_failures() {
  grep -rqsE --include='TEST-*.xml' '<testsuites? [^>]*(errors|failures)="[1-9]' "$1/target/$part-reports"
}

# Reads the paths of test files, and fails if the running part has no report for one.
has_reports() {
  local file name result=0
  while IFS= read -r file; do
    name=${file##*/}
    if [[ $file ]] && ! compgen -G "${file%%/src/*}/target/$part-reports/TEST-*.${name%.java}[.$]*xml" >/dev/null; then
      echo "did not run: $file"
      result=1
    fi
  done
  return $result
}

# with_reports PARTS COMMAND...: runs the command with the reports of these parts as further arguments.
with_reports() {
  local name
  for name in $1; do find ./{*,*/*}/target/"$name"-reports -name 'TEST-*.xml' -exec "${@:2}" {} + 2>/dev/null; done
}

# Prints how many tests of a part passed, failed and were skipped.
count_reports() {
  with_reports "$1" grep -ohE -m1 '<testsuites? [^>]*>' | awk '
    function number(name) { return match($0, " " name "=\"[0-9]+\"") ? substr($0, RSTART + length(name) + 3, RLENGTH) + 0 : 0 }
    { tests += number("tests"); broken += number("errors") + number("failures"); skipped += number("skipped") }
    END { print tests - broken - skipped, broken + 0, skipped + 0 }'
}

# Prints each failed test of these parts: its name, the start of its message and its line.
failed_tests() {
  # shellcheck disable=SC2016
  with_reports "$1" awk '
    function text(name, line) { line = $0; return sub(".* " name "=\"", "", line) && sub(/".*/, "", line) ? line : "" }
    /<testcase / { class = text("classname"); test = text("name"); wanted = 0 }
    /<(failure|error)[ >]/ { printf "\n%s.%s: %s %s", class, test, text("type"), substr(text("message"), 1, 300); wanted = 1 }
    wanted && index($0, "at " class) { printf "\n%s", $0; wanted = 0 }'
}

# Prints the 30 slowest test classes of these parts. Classes run side by side, so the times overlap.
slowest_classes() {
  # shellcheck disable=SC2016
  with_reports "$1" awk '
    FNR == 1 { found = 0 }
    !found && /<testsuite / && match($0, / time="[0-9.,]+"/) {
      found = 1
      seconds = substr($0, RSTART + 7, RLENGTH - 8); gsub(/,/, "", seconds)
      class = FILENAME; gsub(/.*TEST-(io\.jangada\.)?|\.xml$/, "", class)
      printf "%7.1f %s\n", seconds, class
    }' | sort -rn | sed -n 1,30p
}
