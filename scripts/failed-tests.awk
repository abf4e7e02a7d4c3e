# Reads a report of JUnit, and prints the options of its console launcher that select the methods that have failed.
function attribute(name) {
  return match($0, " " name "=\"[^\"([{]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
}
/^ *<testcase / { class = attribute("classname"); method = attribute("name") }
/^ *<(failure|error)[ >\/]/ {
  if (!seen[class]++) printf " --select-class=%s", class
  if (!seen[class, method]++) printf " --include-methodname=.*#%s", method
}
