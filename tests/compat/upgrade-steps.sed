# Changes to the Java files of the last release, for scripts/released-programs.sh.

# The changelog's step for a program that runs a job without having chosen a quorum.
s/\(Swarm\.builder()\.name(args\[0\])\.cookie("x")\.discovery(Gossip\.defaults())\)\.start();/\1.quorum(dev.starling.core.api.Quorum.ONE).start();/

# strict() asks for an audit of the settings, which names the missing voters.
/assertFalse(output\.text()\.contains("voters"), output\.text());/d
