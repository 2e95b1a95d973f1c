#!/bin/bash
# Finds what has changed since it last passed a check, by the checksums of the project's files. ./check sources this file.
# A stamp is a file in a module's target directory with the fingerprint of what was compiled or tested there.
# shellcheck disable=SC2154

checksums=target/checksums

# Lists the files that are not ignored. An unpacked source archive has no git repository.
project_files() {
  local file
  if [[ -e .git ]]; then
    git ls-files --cached --others --exclude-standard
  else
    find . \( -name target -o -name node_modules \) -prune -o -type f -print
  fi | while IFS= read -r file; do
    [[ ! -f $file ]] || printf '%s\n' "${file#./}"
  done
}

# Writes a line "CHECKSUM SIZE PATH" for each file. A file that is saved after this counts as changed in the next run.
record_checksums() {
  mkdir -p target && project_files | LC_ALL=C sort | tr '\n' '\0' | xargs -0 cksum >$checksums
}

# changed_java_files RECORD: lists the Java files whose lines are not in RECORD, an earlier copy of the checksums.
changed_java_files() {
  [[ -e $1 && $incremental ]] || set -- /dev/null
  awk 'FILENAME == ARGV[1] { passed[$0]; next } /\.java$/ && !($0 in passed) { sub(/^[0-9]+ [0-9]+ /, ""); print }' "$1" $checksums
}

modules() {
  local pom
  for pom in examples/pom.xml {library,server,tools}/*/pom.xml; do
    [[ ! -d ${pom%/*}/src ]] || printf '%s\n' "${pom%/*}"
  done
}

# source_checksums MODULE: prints the checksums of the build's own files, of the module, and of all modules that it depends on.
# The tests of a dependency count only for a module that uses a test-jar.
source_checksums() {
  local each poms=()
  for each in $(modules); do poms+=("$each/pom.xml"); done
  awk -v module="${1##*/}" '
    function add(name, count, names, i) {
      if (name in used) return
      used[name]
      count = split(dependencies[name], names, " ")
      for (i = 1; i <= count; i++) add(names[i])
    }
    FILENAME ~ /pom\.xml$/ {
      owner = FILENAME; sub(/\/pom\.xml$/, "", owner); sub(/.*\//, "", owner)
      if (match($0, /<artifactId>[^<]*/)) dependencies[owner] = dependencies[owner] " " substr($0, RSTART + 12, RLENGTH - 12)
      if (owner == module && /test-jar/) uses_tests = 1
      next
    }
    FNR == 1 { add(module) }
    { path = $3; sub(/^(library|server|tools)\//, "", path); folder = substr(path, 1, index(path, "/") - 1) }
    path ~ /^(pom\.xml$|\.mvn\/|testing\/)/ || (folder in used && path !~ /^[^\/]*\/[^\/]*\.md$/ && (folder == module || uses_tests || path !~ /^[^\/]*\/src\/(test|it)\//))
  ' ${poms[@]+"${poms[@]}"} $checksums
}

# Prints the checksums of the files that a module's tests read beside their classes: the module's own pages, each folder that a
# test names as "../FOLDER", and all but the other modules' tests if a test names the root. The house rules read everything.
data_checksums() {
  local names
  [[ $1 != tools/rules ]] || { cat $checksums && return; }
  names=$(grep -rhoE --include='*.java' '"\.\.(/\.\.)?(/|", ")((library|server|tools)/)?[A-Za-z][A-Za-z.-]*|"\.\.(/\.\.)?"\)|"jangada\.root"' "$1/src" \
    | sed -E 's/^"\.\.(\/\.\.)?(\/|", ")((library|server|tools)\/)?([A-Za-z])/\5/; s/^".*/*/' | tr '\n' ' ')
  awk -v names=" ${1##*/} $names" '
    { first = $3; sub(/^(library|server|tools)\//, "", first); sub(/\/.*/, "", first) }
    index(names, " " first " ") || (index(names, " * ") && $3 !~ /\/src\/(test|it)\//)' $checksums
}

source_fingerprint() {
  { source_checksums "$1" && cat "$jdk/release"; } | cksum
}

# A test that was skipped for lack of a tool has to run once the tool is installed.
test_fingerprint() {
  { source_fingerprint "$1" && data_checksums "$1" && printf '%s\n' "$missing_tools"; } | cksum
}

# has_stamp MODULE NAME FINGERPRINT
has_stamp() {
  [[ $incremental && -e $1/target/$2.stamp && $(<"$1/target/$2.stamp") == "$3" ]]
}

# write_stamp MODULE NAME FINGERPRINT
write_stamp() {
  mkdir -p "$1/target" && printf '%s\n' "$3" >"$1/target/$2.stamp"
}
