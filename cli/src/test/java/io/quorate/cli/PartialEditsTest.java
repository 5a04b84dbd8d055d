package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that changes a part of something keeps what another request changes meanwhile. */
final class PartialEditsTest {
  private static final String TENANT =
      """
      {"name":"acme","tenant_id":3,"shards":16,"quota":{"max_keys":%s},"etag":"%<s"}\
      """;
  private static final String SCHEDULES =
      """
      {"items":[{"tenant":"acme","cron":"@daily","time_zone":"UTC","keep":%s,"etag":"%<s"}]}\
      """;

  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway =
        new FakeGateway()
            .staff("PATCH /admin/v1/tenants/acme", TENANT.formatted(200))
            .staff(
                "PUT /admin/v1/backup-schedules/acme",
                "{\"tenant\":\"acme\",\"cron\":\"@weekly\",\"time_zone\":\"UTC\",\"keep\":200}");
    cli = Cli.staff(home, gateway);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void aRateLimitIsSentWithoutTheQuota() {
    changeAfterTheFirstRead("GET /admin/v1/tenants/acme", TENANT);

    assertThat(cli.run("quota", "set", "acme", "--max-watches", "5").code()).isZero();

    assertThat(gateway.lastBody()).isEqualTo("{\"rates\":{\"watches\":5}}");
  }

  @Test
  void aQuotaKeepsTheLimitThatWasChangedMeanwhile() {
    changeAfterTheFirstRead("GET /admin/v1/tenants/acme", TENANT);

    assertThat(cli.run("quota", "set", "acme", "--max-bytes", "1000").code()).isZero();

    assertThat(gateway.lastBody()).contains("\"max_bytes\":1000", "\"max_keys\":200");
  }

  @Test
  void aScheduleKeepsTheRuleThatWasChangedMeanwhile() {
    changeAfterTheFirstRead("GET /admin/v1/backup-schedules", SCHEDULES);

    assertThat(cli.run("backup", "schedule", "acme", "--cron", "@weekly").code()).isZero();

    assertThat(gateway.lastBody()).contains("@weekly", "\"keep\":200");
  }

  /** The first read has the number 100, and its tag is outdated. Later reads have 200. */
  private void changeAfterTheFirstRead(String read, String response) {
    AtomicInteger reads = new AtomicInteger();
    gateway.beforeRequest(request -> {
      if (request.equals(read)) {
        boolean isFirst = reads.getAndIncrement() == 0;
        gateway.staff(read, response.formatted(isFirst ? 100 : 200));
        gateway.refuseConditions(isFirst ? ErrorCode.PRECONDITION_FAILED : null);
      }
    });
  }
}
