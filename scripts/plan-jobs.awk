# Reads the seconds, path and name of test classes, longest first. Prints jobs, each after its seconds, that run them.
# A job is one JVM with classes of one module. Each JVM has to warm up, and a long job may leave the cores idle at the end. So unless
# "size" gives the seconds at which a job is closed, they grow with the total: 3 minutes of 15, and 10 of 85.
# "kind" becomes part of its name.
function add(time, module, class,    group, job) {
  sub("/src/test/java/.*", "", module)
  group = module
  sub(".*/", "", group)
  group = group kind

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
  if (!size) size = 90 + total / 10
  for (i = 1; i <= NR; i++) {
    split(lines[i], field, " ")
    add(field[1], field[2], field[3])
  }
  for (job in seconds) print seconds[job], job, "scripts/run-tests.sh", modules[job], options classes[job]
}
