package dev.starling.app.cli;

import dev.starling.app.cli.admin.CertsCommand;
import dev.starling.app.cli.admin.ConnectCommand;
import dev.starling.app.cli.admin.DoctorCommand;
import dev.starling.app.cli.admin.EventsCommand;
import dev.starling.app.cli.admin.ForgetCommand;
import dev.starling.app.cli.admin.LeavesCommand;
import dev.starling.app.cli.admin.LinksCommand;
import dev.starling.app.cli.admin.NodesCommand;
import dev.starling.app.cli.admin.PromoteCommand;
import dev.starling.app.cli.admin.TagCommand;
import dev.starling.app.cli.admin.TopCommand;
import dev.starling.app.cli.admin.TopologyCommand;
import dev.starling.app.cli.admin.VotersCommand;
import dev.starling.app.cli.data.AnnotationCommand;
import dev.starling.app.cli.data.BackupCommand;
import dev.starling.app.cli.data.CounterCommand;
import dev.starling.app.cli.data.EntityCommand;
import dev.starling.app.cli.data.InspectCommand;
import dev.starling.app.cli.data.MapCommand;
import dev.starling.app.cli.data.OutboxCommand;
import dev.starling.app.cli.data.OverlayCommand;
import dev.starling.app.cli.data.RecoverCommand;
import dev.starling.app.cli.data.RestoreCommand;
import dev.starling.app.cli.data.SendCommand;
import dev.starling.app.cli.data.SetCommand;
import dev.starling.app.cli.data.TopicCommand;
import dev.starling.app.cli.data.WaypointCommand;
import dev.starling.app.cli.lock.LockCommand;
import dev.starling.app.cli.lock.LocksCommand;
import dev.starling.app.cli.lock.ShardsCommand;
import dev.starling.app.cli.node.DemoCommand;
import dev.starling.app.cli.node.NodeCommand;
import dev.starling.app.cli.node.SimCommand;
import dev.starling.app.cli.options.CommandGroup;
import java.util.List;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;

@Command(
    name = "starling",
    addMethodSubcommands = false,
    description = "One swarm of JVM and BEAM nodes.",
    synopsisSubcommandLabel = "COMMAND",
    commandListHeading = "",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:done",
      "1:refused or failed",
      "2:usage",
      "3:node not reachable",
      "4:a node has stopped without handing everything over",
      "5:outcome unknown: a message or a write with --ack was not confirmed, but may have arrived",
      "75:the lock is taken, and the command has not run",
      "76:the command was stopped, because its lock was lost or --at-most was over",
    })
final class StarlingCommand extends CommandGroup {
  private record Entry(Class<?> type, String summary) {}

  private record Group(String heading, List<Entry> entries) {}

  private static final List<Group> GROUPS =
      List.of(
          new Group(
              "Run nodes",
              List.of(
                  new Entry(NodeCommand.class, "Run a node"),
                  new Entry(DemoCommand.class, "Run a small swarm on this machine"),
                  new Entry(SimCommand.class, "Simulate a swarm under faults"),
                  new Entry(CertsCommand.class, "Make certificates for TLS"))),
          new Group(
              "Watch a swarm",
              List.of(
                  new Entry(NodesCommand.class, "List the members and the problems"),
                  new Entry(LeavesCommand.class, "List the registered leaves, also absent ones"),
                  new Entry(TopologyCommand.class, "Show the commander and the roles"),
                  new Entry(LinksCommand.class, "Show the links to other nodes"),
                  new Entry(EventsCommand.class, "Print events as they happen"),
                  new Entry(TopCommand.class, "Show a dashboard in the terminal"),
                  new Entry(DoctorCommand.class, "Find out why two nodes do not meet"))),
          new Group(
              "Manage members",
              List.of(
                  new Entry(ConnectCommand.class, "Connect a node to another one"),
                  new Entry(ForgetCommand.class, "Remove a member that is gone"),
                  new Entry(TagCommand.class, "Find nodes by tags, or change tags"),
                  new Entry(VotersCommand.class, "Show, resize or reset the voters"),
                  new Entry(PromoteCommand.class, "Give a node a role"))),
          new Group(
              "Shared data",
              List.of(
                  new Entry(MapCommand.class, "Read and change maps"),
                  new Entry(SetCommand.class, "Read and change sets"),
                  new Entry(CounterCommand.class, "Read and change counters"),
                  new Entry(OverlayCommand.class, "List entities, waypoints and annotations"),
                  new Entry(EntityCommand.class, "Write or remove an entity"),
                  new Entry(WaypointCommand.class, "Write or remove a waypoint"),
                  new Entry(AnnotationCommand.class, "Write or remove an annotation"))),
          new Group(
              "Locks and shards",
              List.of(
                  new Entry(LockCommand.class, "Run a command while holding a lock"),
                  new Entry(LocksCommand.class, "List the locks, or free one by force"),
                  new Entry(ShardsCommand.class, "Show who owns the shards"))),
          new Group(
              "Messages",
              List.of(
                  new Entry(SendCommand.class, "Send a message to a node"),
                  new Entry(
                      OutboxCommand.class, "Send messages that wait on disk for their receiver"),
                  new Entry(TopicCommand.class, "Publish or subscribe"))),
          new Group(
              "Backups",
              List.of(
                  new Entry(BackupCommand.class, "Save the shared data to a file"),
                  new Entry(InspectCommand.class, "Check a backup, or see what fills the store"),
                  new Entry(RestoreCommand.class, "Write a backup into a swarm"),
                  new Entry(
                      RecoverCommand.class, "List or restore data that a node has set aside"))),
          new Group(
              "Shell",
              List.of(
                  new Entry(
                      GenerateCompletion.class, "Print the completion script for bash and zsh"))));

  private static final List<Class<?>> COMMANDS =
      GROUPS.stream()
          .flatMap(group -> group.entries().stream())
          .<Class<?>>map(Entry::type)
          .toList();

  /** Lists the commands in groups, with a line each. Subcommands keep the list of picocli. */
  static String commandList(Help help) {
    if (help.commandSpec().parent() != null) {
      return help.commandList();
    }
    StringBuilder text = new StringBuilder();
    for (Group group : GROUPS) {
      text.append(help.createHeading("%n%s:%n", group.heading()));
      for (Entry entry : group.entries()) {
        text.append("  %-10s  %s%n".formatted(nameOf(entry.type()), entry.summary()));
      }
    }
    return text + help.createHeading("%nFor the details of one, run: starling COMMAND --help%n");
  }

  /**
   * Returns the command with this name. Returns all if there is none, or if it needs the others.
   */
  static List<Class<?>> commands(String name) {
    for (Class<?> command : COMMANDS) {
      if (nameOf(command).equals(name)) {
        return command.equals(GenerateCompletion.class) ? COMMANDS : List.of(command);
      }
    }
    return COMMANDS;
  }

  private static String nameOf(Class<?> type) {
    return type.getAnnotation(Command.class).name();
  }
}
