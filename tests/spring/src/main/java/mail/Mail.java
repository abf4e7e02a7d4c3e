package mail;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.starling.spring.CommanderGate;
import dev.starling.spring.CommanderOnly;
import dev.starling.swarm.SharedMap;
import dev.starling.swarm.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A service with jobs. Without profiles, it also runs on the last release. */
@SpringBootApplication
@EnableScheduling
public class Mail {
  public static void main(String[] args) {
    SpringApplication.run(Mail.class, args);
  }

  /** Writes each run as a line with the job, the application, the token and the second. */
  @Component
  static class Jobs {
    @Value("${ledger}")
    String ledger;

    @Value("${spring.application.name}")
    String application;

    @Scheduled(fixedDelay = 100)
    @CommanderOnly
    void poll() throws IOException {
      note("poll");
    }

    @Scheduled(cron = "*/2 * * * * *")
    @CommanderOnly
    void send() throws IOException {
      note("send");
    }

    @EventListener(ApplicationReadyEvent.class)
    @CommanderOnly
    void greet() throws IOException {
      note("greet");
    }

    private void note(String job) throws IOException {
      String token = CommanderGate.term().token().toString();
      long second = Instant.now().plusMillis(200).getEpochSecond();
      String line = "%s %s %s %s%n".formatted(job, application, token, second);
      Files.writeString(Path.of(ledger), line, CREATE, APPEND);
    }
  }

  @RestController
  @Profile("data")
  static class Instances {
    private final List<String> earlier;

    Instances(Swarm swarm) {
      SharedMap<String, String> all =
          swarm.awaitData(Duration.ofMinutes(2)).map("instances", String.class, String.class);
      earlier = all.entries().keySet().stream().sorted().toList();
      all.put(swarm.self().name(), "started");
    }

    @GetMapping("/earlier")
    String earlier() {
      return earlier.toString();
    }
  }

  @Configuration
  @Profile("shedlock")
  @EnableSchedulerLock(defaultLockAtMostFor = "9s")
  static class Locked {
    @Scheduled(fixedRate = 1_000)
    @SchedulerLock(name = "locked")
    public void locked() {}
  }
}
