# Changes to the Java files and pages of the last release, for scripts/released-programs.sh.
# The start of a new swarm returns after its search, so the tutorial's job already runs.
s|(workersDuring(2)); // \[\]$|(workersDuring(2)); // [a]|
# This count depends on the bytes that the nodes exchange on the radio.
s|// 8 too old$|// 7 too old|
# That release's test of tls.md does not know the page's command for a fleet.
s|^\( *\)\.forEach(block -> blocks.add(block.group(2).strip()));$|\1.filter(block -> !block.group(2).startsWith("starling leaves"))&|
