# Changes to the tests of the eighth release, for scripts/released-programs.sh.

# The setting that docs/operations/upgrades.md names for programs that rely on this release's text of a single value.
s/^ *assertEquals("1", Value\.of(1)\.toString());/System.setProperty("dev.starling.values.recordText", "false"); try { & } finally { System.clearProperty("dev.starling.values.recordText"); }/
