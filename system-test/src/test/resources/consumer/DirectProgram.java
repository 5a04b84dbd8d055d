import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.*;
import io.quorate.proto.error.*;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Arguments: the URL, the password, and for TLS the certificate, its key and the CA. */
public class DirectProgram {
  private static final int CALLS = 6;

  public static void main(String[] arguments) {
    var builder =
        QuorateClient.builder(URI.create(arguments[0])).timeout(Duration.ofMinutes(1)).direct();
    boolean canBeDirect = true;
    if (arguments.length > 2) {
      NodeTls tls =
          new NodeTls(Path.of(arguments[2]), Path.of(arguments[3]), Path.of(arguments[4]));
      builder.ca(tls.ca()).direct(tls);
      canBeDirect = Files.exists(tls.certificate());
    }
    try (QuorateClient client = builder.build()) {
      client.auth().login("default", "admin", arguments[1]);
      // Calls use the gateway until the routing table has arrived.
      Instant deadline = Instant.now().plusSeconds(60);
      long direct;
      do {
        long before = client.directAnswers();
        callNodes(client.kv());
        direct = client.directAnswers() - before;
      } while (canBeDirect && direct < CALLS && Instant.now().isBefore(deadline));
      readErrorsAndJson(client);
      System.out.println("direct calls: " + direct + " of " + CALLS);
    }
  }

  private static void callNodes(Kv kv) {
    byte[] key = "consumer/count".getBytes(UTF_8);
    kv.put(key, "1".getBytes(UTF_8));
    same(2L, kv.increment(key, 1).count());
    same("2", kv.get(key).orElseThrow().valueText());
    same(true, kv.batch(new Batch().get(key)).get(0).ok());
    same(true, kv.commit(Transaction.when().then().delete(key).build()).succeeded());
    same(false, kv.get(key).isPresent());
  }

  private static void readErrorsAndJson(QuorateClient client) {
    byte[] key = "consumer/text".getBytes(UTF_8);
    try (Lease lease = client.leases().hold(Duration.ofMinutes(1));
        Watch watch = client.kv().watch(WatchRequest.prefix(key));
        Leadership term = client.elections().campaign("consumer", key, Duration.ofMinutes(1))) {
      client.kv().put(key, key, PutOptions.DEFAULT.endsWith(lease));
      same("consumer/text", watch.next().changes().get(0).put().valueText());
      same(1L, client.kv().scan(ScanRequest.prefix(key)).stream().count());
      same(true, client.elections().leader("consumer").orElseThrow().leaseId() != 0);
      same(60_000L, client.leases().info(lease.id()).ttlMs());
      same("default", client.identities().user("admin").tenant());
      client.kv().increment(key, 1);
      throw new AssertionError("text was incremented");
    } catch (QuorateException e) {
      if (e.code() != ErrorCode.NOT_A_COUNTER) {
        throw e;
      }
    }
  }

  private static void same(Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new AssertionError("expected " + expected + ", found " + found);
    }
  }
}
