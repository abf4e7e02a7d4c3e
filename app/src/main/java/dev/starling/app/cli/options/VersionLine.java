package dev.starling.app.cli.options;

import dev.starling.swarm.internal.host.Build;
import picocli.CommandLine.IVersionProvider;

final class VersionLine implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"starling " + Build.OWN.describe()};
  }
}
