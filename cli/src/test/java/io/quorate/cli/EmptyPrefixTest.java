package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An unset variable in {@code --prefix "$P"} does not select all keys. */
final class EmptyPrefixTest {
  @TempDir Path home;
  @AutoClose private FakeGateway gateway;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
  }

  private Cli.Result run(String command) {
    return Cli.signedIn(home, gateway).run(command.replace("DIR", home + "/out").split(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          kv revert --prefix= --before 5m --yes            | give --all-keys
          kv revert --prefix a --all-keys --before 5m      | give either
          restore in-place b1 acme --prefix= --yes         | omit it
          restore plan b1 --in-place acme --prefix=        | omit it
          restore start b1 --into copy --prefix=           | omit it
          kv pull DIR --prefix=                            | give --all-keys
          kv pull DIR --prefix a --all-keys                | give either
          kv pull DIR                                      | give either
          kv export --prefix=                              | omit it
          kv export --prefix= -o DIR                       | omit it
          kv import DIR --prefix=                          | omit it
          kv scan --prefix=                                | omit it
          kv watch --prefix=                               | omit it
          kv push DIR --prefix a/ --exclude=               | omit it
          kv version-rule set  10                          | or --all-keys
          kv version-rule delete  --tenant acme            | or --all-keys
          etcd migrate --endpoints 127.0.0.1:1 --prefix=   | omit it
          bench put --prefix=                              | name a folder
          run --prefix= -- true                            | give --all-keys
          """)
  void allKeysAreNeverImplied(String command, String advice) {
    Cli.Result result = run(command);

    assertThat(result.code()).as(result.err()).isEqualTo(ExitCode.USAGE);
    assertThat(result.err()).contains(advice);
    assertThat(gateway.requests()).isEmpty();
  }

  @Test
  void theUndoOfARevertOfAllKeysIsValid() {
    String revert =
        """
        {"job":{"job_id":"1","state":"ok","ended_at":"2030-01-02T03:04:05Z"},
         "restored":1,"position":"g1:4","undo_position":"g1:7"}
        """;
    gateway.staff("POST /admin/v1/reverts", revert).staff("GET /admin/v1/reverts/1", revert);
    gateway.firstChangeAt(null);

    assertThat(run("kv revert --all-keys --before 5m --yes").err())
        .endsWith("quorate kv revert --all-keys --before g1:7\n");
    assertThat(gateway.lastBody()).contains("\"all_keys\":true").doesNotContain("\"prefix\":\"");
  }

  @Test
  void aVersionRuleCanHaveAllKeys() {
    gateway.staff(
        "PUT /admin/v1/tenants/default/version-rules", "{\"prefix\":\"\",\"versions\":2}");

    Cli.Result result = run("kv version-rule set --tenant default --all-keys 2");

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(gateway.lastBody()).contains("\"prefix\":\"\"", "\"versions\":2");
  }

  @Test
  void theChangesOfAllKeysNameAValidUndo() {
    gateway.respond(
        "/v1/changes",
        """
        {"items":[{"modified_at":"2030-01-02T03:04:05Z","modified_by":{"user":"ci"},
                   "keys":[{"key":"a","revision":1,"version":1}]}],
         "complete_since":"2030-01-02T03:00:00Z"}
        """);

    assertThat(run("kv changes").err()).contains("quorate kv revert --all-keys --before TIME");
  }
}
