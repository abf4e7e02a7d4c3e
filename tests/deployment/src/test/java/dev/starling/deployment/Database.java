package dev.starling.deployment;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/** The database of {@code examples/orders}: the H2 of that example, within the orchestrator. */
final class Database {
  private static final String SCHEMA = "../../examples/orders/src/main/resources/schema.sql";

  private final Connection connection;

  /** Starts a server that ends with this process, and that only its network can reach. */
  Database() throws IOException {
    URL[] example = {SpringExample.jar(SpringExample.ORDERS).toUri().toURL()};
    ClassLoader h2 = new URLClassLoader(example, ClassLoader.getPlatformClassLoader());
    try {
      Driver driver = (Driver) h2.loadClass("org.h2.Driver").getConstructor().newInstance();
      connection =
          driver.connect(
              "jdbc:h2:mem:orders;USER=sa;INIT=runscript from '" + SCHEMA + "'", new Properties());
      Class<?> server = h2.loadClass("org.h2.tools.Server");
      Object options = new String[] {"-tcpAllowOthers", "-tcpDaemon"};
      server
          .getMethod("start")
          .invoke(server.getMethod("createTcpServer", String[].class).invoke(null, options));
    } catch (ReflectiveOperationException | SQLException e) {
      throw new IOException("cannot start the database", e);
    }
  }

  static String url(String host) {
    return "jdbc:h2:tcp://" + host + "/mem:orders";
  }

  synchronized List<String[]> rows(String query) {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      List<String[]> rows = new ArrayList<>();
      while (result.next()) {
        String[] row = new String[result.getMetaData().getColumnCount()];
        for (int i = 0; i < row.length; i++) {
          row[i] = result.getString(i + 1);
        }
        rows.add(row);
      }
      return rows;
    } catch (SQLException e) {
      throw new AssertionError("the database fails: " + e, e);
    }
  }
}
