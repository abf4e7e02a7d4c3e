# Reads the XML reports of Surefire or JUnit, and prints the seconds of the tests of each class, and its name.
function attribute(name) {
  return match($0, " " name "=\"[^\"$]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
}
/^ *<testcase / { seconds[attribute("classname")] += attribute("time") }
END { for (class in seconds) printf "%.1f %s\n", seconds[class], class }
