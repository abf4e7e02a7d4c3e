# Reads older-findings.txt, and then the output of javac. Prints the findings that the list lacks, and fails if there is one.
NR == FNR { older[$1, $2]; next }
/^[0-9]+ warnings?$/ { next }
/^[^ ]*\.java:[0-9]+: |^(error|warning): / {
  hidden = 0
  path = $1
  sub(/:.*/, "", path)
  while (sub("^[^/]*/", "", path)) if ((path, $3) in older) hidden = 1
  if (!hidden) found = 1
}
/^Exception in thread|^An exception has occurred/ { hidden = 0; found = 1 }
!hidden
END { exit found }
