# Changes to the Java files and pages of the last release, for scripts/released-programs.sh.

# The changelog's step for a program that runs a job without having chosen a quorum.
s/\(Swarm\.builder()\.name(args\[0\])\.cookie("x")\.discovery(Gossip\.defaults())\)\.start();/\1.quorum(dev.starling.core.api.Quorum.ONE).start();/

# strict() asks for an audit of the settings, which names the missing voters.
/assertFalse(output\.text()\.contains("voters"), output\.text());/d

# The changelog's step for a program that calls update without having chosen a quorum.
/^public class TypesExample/,/^}/s/\.cookie("secret")/&\
        .quorum(dev.starling.core.api.Quorum.ONE)/

# This program is on a page of the protocols, for which there is no promise.
/^ *"SetExample",$/s/,$//
s/^ *"AloneExample");/);/
s/+ Files\.readString(DOCS\.resolve("protocols\/overlay-alone\.md"));/;/
