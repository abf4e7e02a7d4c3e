package check;

import static check.Instance.await;
import static check.Instance.require;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The recipe for Kubernetes: pods whose host names only they can resolve, without multicast, and an
 * API that allows nothing but the lease. Needs a network and a mount namespace of its own.
 */
public final class Pods {
  private static final Ledger LEDGER = new Ledger(Path.of("pods.ledger"));
  private static final String API = "10.77.0.1";
  private static final String ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

  private Pods() {}

  private static void shell(String script) throws Exception {
    require(new ProcessBuilder("sh", "-ec", script).inheritIO().start().waitFor() == 0, script);
  }

  private static Instance start(int number) throws Exception {
    String pod = "mail-" + number;
    String address = "10.77." + number + ".2";
    // Each pod is routed, so that no multicast passes.
    shell(
        """
        ip netns add POD; ip link add POD type veth peer name eth0 netns POD
        ip addr add GATEWAY/24 dev POD; ip link set POD up
        ip -n POD addr add ADDRESS/24 dev eth0; ip -n POD link set eth0 up; ip -n POD link set lo up
        ip -n POD route add 10.77.0.0/16 via GATEWAY
        """
            .replace("POD", pod)
            .replace("GATEWAY", "10.77." + number + ".1")
            .replace("ADDRESS", address));
    Files.writeString(
        Path.of(pod + ".hosts"), "127.0.0.1 localhost\n" + address + " " + pod + "\n");
    List<String> command =
        new ArrayList<>(List.of("ip", "netns", "exec", pod, "unshare", "-u", "-m"));
    command.addAll(
        List.of("env", "KUBERNETES_SERVICE_HOST=" + API, "KUBERNETES_SERVICE_PORT=6443"));
    command.addAll(
        List.of("sh", "-ec", "hostname $0; mount --bind $0.hosts /etc/hosts; exec \"$@\"", pod));
    command.addAll(
        Instance.java(
            Instance.classPath(Instance.REACTIVE + "|security|jdbc"),
            "mail.Mail",
            LEDGER.arguments(
                "mail", "--starling.leases=kubernetes", "--spring.profiles.active=data")));
    return Instance.start(pod, address, 8080, command).awaitReady();
  }

  public static void main(String[] args) throws Exception {
    shell(
        """
        ip addr add API/32 dev lo; echo 1 >/proc/sys/net/ipv4/ip_forward
        mount -t tmpfs none /run; mkdir -p ACCOUNT; printf prod >ACCOUNT/namespace; printf token >ACCOUNT/token
        KEYTOOL -genkeypair -keyalg EC -alias api -dname CN=api -ext san=ip:API -keystore api.p12 -storepass secret 2>/dev/null
        KEYTOOL -exportcert -rfc -alias api -keystore api.p12 -storepass secret >ACCOUNT/ca.crt
        """
            .replace("API", API)
            .replace("ACCOUNT", ACCOUNT)
            .replace("KEYTOOL", System.getProperty("java.home") + "/bin/keytool"));
    try (LeaseApi api =
            new LeaseApi(
                new InetSocketAddress(API, 6443), Path.of("api.p12"), "secret".toCharArray());
        Instance a = start(1);
        Instance b = start(2);
        Instance c = start(3)) {
      String earlier = c.get("/earlier");
      require(
          earlier.equals("200 [mail@10.77.1.2, mail@10.77.2.2]"),
          "a constructor has read " + earlier);
      LEDGER.awaitRuns("mail", "mail@10.77.1.2");
      await("all meet", () -> b.get("/actuator/health").contains("\"members\":3"));
      a.close();
      LEDGER.awaitRuns("mail", "mail@");
      await(
          "a successor",
          () ->
              !LEDGER.runs("poll", "mail").stream()
                  .allMatch(run -> run.node().equals("mail@10.77.1.2")));
      try (Instance d = start(4)) {
        b.stop();
        c.stop();
        LEDGER.awaitRuns("mail", "mail@10.77.4.2");
        require(d.get("/earlier").contains("mail@10.77.3.2"), "the data is lost");
      }
      LEDGER.requireRisingTokens("mail");
    }
    System.out.println("with starling.leases=kubernetes alone, pods form one swarm");
  }
}
