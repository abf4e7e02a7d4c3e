package check;

import static check.Instance.require;

import dev.starling.swarm.jackson.JacksonCodec;
import java.time.LocalDate;
import tools.jackson.databind.json.JsonMapper;

/** {@link JacksonCodec} works with the versions that Spring Boot and the guide select. */
public final class Codecs {
  public record Customer(String name, LocalDate since) {}

  private Codecs() {}

  public static void main(String[] args) {
    JacksonCodec<Customer> codec = JacksonCodec.of(JsonMapper.builder().build(), Customer.class);
    Customer written = new Customer("ACME", LocalDate.EPOCH);
    Customer read = codec.decode(codec.encode(written));
    require(read.equals(written), "the codec returns " + read);
    System.out.println("JacksonCodec returns what it was given");
  }
}
