package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StatusCommandTest {
  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.staff(home, gateway);
    gateway
        .staff(
            "GET /admin/v1/cluster",
            """
            {"cluster_id":"c-1","name":"dev","state":"healthy","version":"0.7.0","epoch":3,"nodes":0,
             "nodes_up":0,"groups":0,"groups_healthy":0,"groups_serving":0,"failures_tolerated":1,
             "format_level":0,"format_held_back_by":[]}\
            """)
        .staff(
            "GET /admin/v1/health",
            "{\"state\":\"healthy\",\"checked_at\":\"2026-01-01T00:00:00Z\",\"findings\":[]}")
        .staff("GET /admin/v1/nodes", "{\"items\":[]}")
        .staff("GET /admin/v1/groups", "{\"items\":[]}");
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void listsSilentGatewaysFirstAndThenTheFullest() {
    gateway.staff(
        "GET /admin/v1/gateways",
        """
        {"complete":true,"warnings":["Add a gateway."],"items":[
         {"name":"a:1","state":"up"},
         {"name":"b:1","state":"up","version":"1.0.0",
          "connections":{"open":1200,"limit":10000,"room":8800},"watches":{"open":3,"limit":50,"room":47}},
         {"name":"c:1","state":"silent","version":"1.0.0","silent_ms":7000}]}\
        """);

    assertThat(cli.run("status").out())
        .containsSubsequence(
            "\ngateways c:1  silent, last report 7",
            "\n         b:1  up, 1.0.0, 1,200 of 10,000 connections, 3 of 50 watches",
            "\n         a:1  up, an earlier release that reports no figures",
            "\n         Add a gateway.\n");
  }

  @Test
  void worksWithAGatewayThatListsNoGateways() {
    Cli.Result status = cli.run("status");

    assertThat(status.code()).isZero();
    assertThat(status.out()).contains("gateways unknown (this gateway runs an earlier release)");
  }
}
