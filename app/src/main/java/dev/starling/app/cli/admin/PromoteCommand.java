package dev.starling.app.cli.admin;

import dev.starling.app.cli.options.AppCommand;
import dev.starling.app.cli.options.ClientOptions;
import dev.starling.app.cli.options.ExitCode;
import dev.starling.app.client.ApiException;
import dev.starling.app.client.NotReachableException;
import dev.starling.core.api.Role;
import dev.starling.core.api.Value;
import dev.starling.erldist.input.TypedValues;
import dev.starling.server.json.JsonValueWriter;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(
    name = "promote",
    description = {
      "Assigns a role to a node through a running node.",
      "commander: preferred as commander; wingmate: commander only if no other node can be;"
          + " observer: neither votes nor becomes commander; relay: preferred to forward messages"
          + " for others; auto: removes the assigned role."
    })
public final class PromoteCommand extends AppCommand {
  @Mixin private final ClientOptions client = new ClientOptions();

  @Parameters(index = "0", paramLabel = "NODE", description = "Full name of the node.")
  private String node = "";

  @Parameters(
      index = "1",
      paramLabel = "ROLE",
      converter = AnyRole.class,
      description = "commander, wingmate, observer, relay or auto.")
  private Role role = Role.AUTO;

  static final class AnyRole implements ITypeConverter<Role> {
    @Override
    public Role convert(String text) {
      try {
        return Role.of(TypedValues.word(text).toLowerCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("commander, wingmate, observer, relay or auto");
      }
    }
  }

  @Override
  public Integer call() throws NotReachableException, ApiException {
    String body =
        JsonValueWriter.write(
            Value.map(Map.of("node", Value.of(node), "role", Value.of(role.text()))));
    client.client().send("POST", "/api/v1/topology/promote", body.getBytes(StandardCharsets.UTF_8));
    return ExitCode.DONE;
  }
}
