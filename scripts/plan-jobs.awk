# Reads the seconds, path and name of test classes, longest first. Prints jobs, each after its seconds, that run them.
# A job is one JVM with classes of one module. It is closed when it has "size" seconds, since each JVM has to warm up.
# "kind" becomes part of its name. Pages are changed most often, so with "pages" their tests get jobs of their own, which count as the longest.
{
  module = $2
  class = $3
  sub("/src/test/java/.*", "", module)
  group = module
  sub(".*/", "", group)
  group = group kind
  if (pages && class ~ /PageTest$/) group = group "-pages"

  if (!(group in count) || seconds[group "-" count[group]] >= size) count[group]++
  job = group "-" count[group]
  seconds[job] += $1
  modules[job] = module
  classes[job] = classes[job] " --select-class=" class
}
END {
  for (job in seconds) print seconds[job] + (job ~ /-pages-/ ? 10000 : 0), job, "scripts/run-tests.sh", modules[job], options classes[job]
}
