# Reads the seconds, path and name of test classes, longest first. Prints jobs, each after its seconds, that run them.
# A job is one JVM with classes of one module. Each JVM has to warm up, and a long job may leave the cores idle at the end. So unless
# "size" gives the seconds at which a job is closed, they grow with the total: 2 minutes of 15, and 5 of 90.
# "kind" becomes part of its name. Pages are changed most often, so with "pages" their tests get jobs of their own, which count as the longest.
function add(time, module, class,    group, job) {
  sub("/src/test/java/.*", "", module)
  group = module
  sub(".*/", "", group)
  group = group kind
  if (pages && class ~ /PageTest$/) group = group "-pages"

  if (!(group in count) || seconds[group "-" count[group]] >= size) count[group]++
  job = group "-" count[group]
  seconds[job] += time
  modules[job] = module
  classes[job] = classes[job] " --select-class=" class
}
{
  total += $1
  lines[NR] = $0
}
END {
  if (!size) size = 90 + total / 25
  for (i = 1; i <= NR; i++) {
    split(lines[i], field, " ")
    add(field[1], field[2], field[3])
  }
  for (job in seconds) print seconds[job] + (job ~ /-pages-/ ? 10000 : 0), job, "scripts/run-tests.sh", modules[job], options classes[job]
}
