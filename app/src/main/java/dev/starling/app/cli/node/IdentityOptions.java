package dev.starling.app.cli.node;

import dev.starling.app.cli.options.EnumNames;
import dev.starling.app.cli.options.PortNumber;
import dev.starling.app.cli.options.Secret;
import dev.starling.app.cli.options.TagText;
import dev.starling.app.cli.options.Word;
import dev.starling.app.cli.options.WordList;
import dev.starling.erldist.input.TypedValues;
import dev.starling.swarm.EpmdMode;
import dev.starling.swarm.Mesh;
import dev.starling.swarm.SwarmBuilder;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Options for a node's name, cookie and addresses. */
public final class IdentityOptions {
  @Option(
      names = "--name",
      paramLabel = "APP@HOST",
      converter = NodeNameText.class,
      description =
          "Name of the node. Without @HOST, the name of this host is added (default: starling).")
  private @Nullable String name;

  @Option(
      names = "--swarm",
      paramLabel = "NAME",
      description =
          "Name of the swarm. Nodes with different names stay apart, even with the same cookie"
              + " (default: the name in the data directory, or the first that this node meets).")
  private @Nullable String swarmName;

  @Option(
      names = "--former-swarm",
      paramLabel = "NAME",
      description =
          "Brings the stored data of that swarm into one with a new name. Without it, a node"
              + " refuses the data directory of another swarm.")
  private @Nullable String formerSwarmName;

  @Option(
      names = "--tag",
      paramLabel = "KEY=VALUE",
      converter = TagText.class,
      description =
          "Tag by which others find this node. May be repeated, or list several: zone=eu,rack=7."
              + " A comma within a tag is written \\, (default: none).")
  private List<TagText.Tags> tags = List.of();

  @Option(
      names = "--cookie",
      paramLabel = "COOKIE",
      converter = Secret.class,
      description =
          "Secret that all nodes share. Other users of this machine can read the command line:"
              + " prefer --cookie-file or STARLING_COOKIE.")
  private @Nullable String cookie;

  @Option(
      names = "--cookie-file",
      paramLabel = "FILE",
      description =
          "File with the cookie (default: ~/.erlang.cookie, created if absent). If it changes, the"
              + " former cookie remains valid for an hour.")
  private @Nullable Path cookieFile;

  @Option(
      names = "--former-cookie",
      paramLabel = "COOKIE",
      converter = Secret.class,
      description =
          "A second cookie that is valid, for the time in which the nodes of a swarm are restarted"
              + " with a new one. Prefer STARLING_FORMER_COOKIE.")
  private @Nullable String formerCookie;

  @Option(
      names = "--rights-file",
      paramLabel = "FILE",
      description =
          "File with the rights of nodes, one pattern per line, such as \"sensor-*@* send-own\""
              + " (default: all nodes may do everything).")
  private @Nullable Path rightsFile;

  @Option(
      names = "--hidden",
      fallbackValue = "true",
      description = "Connect as a hidden node: nodes() on other nodes does not list it.")
  private boolean hidden;

  @Option(
      names = "--mesh",
      paramLabel = "MODE",
      converter = MeshConverter.class,
      defaultValue = "auto",
      description =
          "auto: like full up to 32 nodes, then connect to a few nodes and to others on demand; full: connect to every node of the swarm; partial: connect only to nodes found by"
              + " discovery or named by the user (default: ${DEFAULT-VALUE}).")
  private Mesh mesh = Mesh.AUTO;

  @Option(
      names = "--leaf",
      description =
          "Connect only to the given nodes, the bases, and reach others through them. A leaf needs no open port,"
              + " it never commands or votes, and its bases keep to its intervals.")
  private boolean leaf;

  @Option(
      names = "--bases",
      paramLabel = "HOST:PORT",
      split = ",",
      preprocessor = WordList.class,
      description =
          "With --leaf: addresses at which bases answer, whatever their names, such as a load"
              + " balancer. The leaf keeps one connection for each address, and asks no EPMD.")
  private List<String> bases = List.of();

  @Option(
      names = "--register",
      paramLabel = "MAP",
      converter = Word.class,
      description =
          "On a base: keep an entry for each leaf in this shared map, also while the leaf is switched"
              + " off, for \"starling leaves\". A leaf ignores it (default: no register).")
  private @Nullable String register;

  @Option(
      names = "--listen",
      converter = Word.class,
      paramLabel = "ADDRESS",
      description =
          "Address to listen on for other nodes (default: the address in --name; all addresses if"
              + " --name contains a host name).")
  private @Nullable String listen;

  @Option(
      names = "--dist-port",
      paramLabel = "PORT",
      converter = PortNumber.class,
      description = "Port to listen on for other nodes (default: any free port).")
  private @Nullable Integer distPort;

  @Option(
      names = "--epmd",
      paramLabel = "MODE",
      converter = EpmdConverter.class,
      defaultValue = "auto",
      description =
          "auto: use the EPMD of this host, or serve its protocol if none is running; external:"
              + " require a running EPMD; none: do without EPMD, all nodes listen on the same"
              + " --dist-port (default: ${DEFAULT-VALUE}). ERL_EPMD_PORT sets the port of EPMD.")
  private EpmdMode epmd = EpmdMode.AUTO;

  static final class NodeNameText implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      // Quotes may belong to a name, but not to a host.
      String name = text.matches("[^@\\s]+") ? text : TypedValues.word(text);
      if (!name.matches("[^@\\s]+(@[^@\\s]+)?")) {
        throw new TypeConversionException("app@host, or app alone");
      }
      return name;
    }
  }

  static final class MeshConverter extends EnumNames<Mesh> {
    MeshConverter() {
      super(Mesh.class);
    }
  }

  static final class EpmdConverter extends EnumNames<EpmdMode> {
    EpmdConverter() {
      super(EpmdMode.class);
    }
  }

  /** Returns the host in --name with its @, or nothing if there is none. */
  public String hostPart() {
    String given = name == null ? "" : name;
    int at = given.indexOf('@');
    return at < 0 ? "" : given.substring(at);
  }

  /** Returns the part of the name before the @; empty if no name is given. */
  public String basename() {
    return name == null ? "" : name.split("@", 2)[0];
  }

  /** Returns whether --dist-port is also the port of all other nodes. */
  public boolean hasCommonPort() {
    return epmd == EpmdMode.NONE;
  }

  @Nullable String swarmName() {
    return swarmName;
  }

  public void applyTo(SwarmBuilder builder) {
    if (name != null) {
      builder.name(name);
    }
    if (swarmName != null) {
      builder.swarmName(swarmName);
    }
    if (formerSwarmName != null) {
      builder.formerSwarmName(formerSwarmName);
    }
    tags.forEach(given -> given.values().forEach(builder::tag));
    if (cookie != null) {
      builder.cookie(cookie);
    }
    if (cookieFile != null) {
      builder.cookieFile(cookieFile);
    }
    if (formerCookie != null) {
      builder.formerCookie(formerCookie);
    }
    if (rightsFile != null) {
      try {
        builder.rightsFile(rightsFile);
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException("--rights-file: " + e.getMessage(), e);
      }
    }
    if (register != null) {
      builder.register(register);
    }
    if (listen != null) {
      builder.listen(listen);
    }
    if (distPort != null) {
      builder.distPort(distPort);
    }
    builder.hidden(hidden).mesh(mesh).leaf(leaf).bases(bases.toArray(String[]::new)).epmd(epmd);
  }
}
