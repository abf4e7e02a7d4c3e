package dev.starling.app.cli;

import dev.starling.app.cli.admin.CertsCommand;
import dev.starling.app.cli.admin.ConnectCommand;
import dev.starling.app.cli.admin.DoctorCommand;
import dev.starling.app.cli.admin.EventsCommand;
import dev.starling.app.cli.admin.ForgetCommand;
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

@Command(
    name = "starling",
    addMethodSubcommands = false,
    description = "One swarm of JVM and BEAM nodes.",
    synopsisSubcommandLabel = "COMMAND",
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
  private static final List<Class<?>> COMMANDS =
      List.of(
          NodeCommand.class,
          DemoCommand.class,
          CertsCommand.class,
          NodesCommand.class,
          TagCommand.class,
          ConnectCommand.class,
          ForgetCommand.class,
          DoctorCommand.class,
          TopologyCommand.class,
          VotersCommand.class,
          PromoteCommand.class,
          OverlayCommand.class,
          EntityCommand.class,
          WaypointCommand.class,
          AnnotationCommand.class,
          MapCommand.class,
          SetCommand.class,
          CounterCommand.class,
          LockCommand.class,
          LocksCommand.class,
          ShardsCommand.class,
          RecoverCommand.class,
          BackupCommand.class,
          RestoreCommand.class,
          LinksCommand.class,
          SendCommand.class,
          OutboxCommand.class,
          TopicCommand.class,
          EventsCommand.class,
          TopCommand.class,
          SimCommand.class,
          GenerateCompletion.class);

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
