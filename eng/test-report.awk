# Reads the TRX files and the console output of a test run. Prints the slowest tests, the skipped ones and the totals.
# Variables: status (exit code of the run), allowed (path of the list of accepted skips), strict (enforce that list).

function unescape(text) {
  gsub(/&quot;/, "\"", text); gsub(/&lt;/, "<", text); gsub(/&gt;/, ">", text); gsub(/&amp;/, "\\&", text)
  return text
}

function attribute(key) {
  if (!match($0, " " key "=\"[^\"]*\"")) return ""
  return unescape(substr($0, RSTART + length(key) + 3, RLENGTH - length(key) - 4))
}

function count(label) {
  match($0, label ": *[0-9]+")
  return substr($0, RSTART + length(label) + 1, RLENGTH - length(label) - 1) + 0
}

function is_listed(skip,   entry) {
  for (entry in listed) if (index(skip, entry)) return 1
  return 0
}

BEGIN {
  while ((getline line < allowed) > 0) if (line !~ /^(#|[ \t]*$)/) listed[line]
}

FILENAME ~ /\.trx$/ && /<UnitTestResult / {
  name = attribute("testName")
  sub(/\(.*/, "", name)   # the rows of a theory count as one test
  sub(/^QuilActors\./, "", name)
  split(attribute("duration"), time, ":")
  seconds[name] += 3600 * time[1] + 60 * time[2] + time[3]
  skipping = attribute("outcome") == "NotExecuted"
  if (skipping && !(name in reason)) { reason[name] = ""; skips[++skip_count] = name }
}

FILENAME ~ /\.trx$/ && skipping && /<(Message|StdOut)>/ {
  text = $0
  sub(/.*<(Message|StdOut)>/, "", text); sub(/<\/(Message|StdOut)>.*/, "", text)
  reason[name] = unescape(text)
  skipping = 0
}

FILENAME !~ /\.trx$/ && /Failed: *[0-9]+, Passed: *[0-9]+, Skipped: *[0-9]+/ {
  failed += count("Failed"); passed += count("Passed"); skipped += count("Skipped")
}

END {
  for (rank = 1; rank <= 20; rank++) {
    slowest = ""
    for (name in seconds) if (seconds[name] >= 1 && (slowest == "" || seconds[name] > seconds[slowest])) slowest = name
    if (slowest == "") break
    if (rank == 1) print "\nSlowest tests:"
    printf "%6.0f s  %s\n", seconds[slowest], slowest
    delete seconds[slowest]
  }
  if (skip_count) print "\nSkipped tests:"
  for (i = 1; i <= skip_count; i++) {
    skip = skips[i] ": " reason[skips[i]]
    print "  " skip
    if (strict && !is_listed(skip)) {
      print "    FAILED: " allowed " does not list this skip; install what the test needs, or list it"
      failed++
    }
  }
  if (status != 0 && failed == 0) failed = 1   # a test host that crashed counts
  printf "\n%d passed, %d failed, %d skipped\n", passed, failed, skipped
  exit (failed > 0 || passed == 0)
}
