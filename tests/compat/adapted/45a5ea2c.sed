# Changes to the tests of the tenth release, for scripts/released-programs.sh.

# The changelog's step for a program that runs a job without having chosen a quorum.
s/\(Swarm\.builder()\.name(args\[0\])\.cookie("x")\.discovery(Gossip\.defaults())\)\.start();/\1.quorum(dev.starling.core.api.Quorum.ONE).start();/
