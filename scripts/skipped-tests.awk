# Prints each skipped test in the XML reports of Surefire or JUnit, with its reason.
function attribute(name,    value) {
  if (!match($0, " " name "=\"[^\"]*\"")) return ""
  value = substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 4)
  gsub(/&apos;/, "'", value)
  gsub(/&quot;/, "\"", value)
  return value
}

/^ *<testcase / {
  method = attribute("name")
  sub(/[([{].*/, "", method)
  test = attribute("classname")
  sub(/.*\./, "", test)
  if (method != "") test = test "." method
}

/^ *<skipped[ >\/]/ {
  reason = attribute("message")
  # The reason of a failed assumption is the first line of its stack trace.
  if (reason == "" && match($0, /TestAbortedException: .*/)) reason = substr($0, RSTART + 22)
  if (reason == "" && match($0, /CDATA\[.*]]>/)) reason = substr($0, RSTART + 6, RLENGTH - 9)
  sub(/^parent was skipped: /, "", reason)
  sub(/^Assumption failed: /, "", reason)
  sub(/^System property .* ==(&gt;|>) /, "", reason)
  print test ", because " (reason == "" ? "of an assumption without a message" : reason)
}
