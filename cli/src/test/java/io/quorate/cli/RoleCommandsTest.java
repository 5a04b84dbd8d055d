package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoleCommandsTest {
  private static final String ROLE =
      """
      {"name":"billing","grants":[{"verbs":["read","write"],"prefix":"billing/"},
       {"verbs":["read"],"start":"a","end":{"base64":"/w=="}},{"verbs":["write"],"prefix":""}],
       "created_at":"2030-01-01T00:00:00Z"}
      """;

  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway =
        new FakeGateway()
            .staff("GET /admin/v1/roles/billing?tenant=default", ROLE)
            .staff("GET /admin/v1/roles?tenant=default", "{\"items\":[" + ROLE + "]}")
            .staff("POST /admin/v1/roles?tenant=default", ROLE)
            .staff("PUT /admin/v1/roles/billing?tenant=default", ROLE)
            .staff("DELETE /admin/v1/roles/billing?tenant=default", "");
    cli = Cli.staff(home, gateway);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void aRoleIsShownToPeopleAndToPrograms() {
    assertThat(cli.run("role", "show", "billing", "--tenant", "default").out())
        .isEqualTo(
            """
            billing may read, write prefix billing/
                        read from a to before base64:/w==
                        write all keys
            """);
    assertThat(cli.run("role", "list", "--tenant", "default", "-o", "jsonl").out())
        .isEqualTo(ROLE.replaceAll("\\n *", "") + "\n");
  }

  @Test
  void rolesAreMadeChangedAndDeleted() {
    String[] grants = {"--read", "billing/", "--write", "billing/", "--read-range", "a", "b"};
    assertThat(run("create", grants)).isZero();
    assertThat(run("update", grants)).isZero();
    assertThat(run("delete")).isZero();
    assertThat(run("create")).as("without a grant").isEqualTo(ExitCode.USAGE);
  }

  @Test
  void anAdditionWithAnUnknownOutcomeDoesNotStartAgain() {
    String put = "PUT /admin/v1/roles/billing?tenant=default";
    AtomicInteger puts = new AtomicInteger();
    gateway.staff(
        "GET /admin/v1/roles/billing?tenant=default", "{\"etag\":\"1\"," + ROLE.substring(1));
    gateway.beforeRequest(request -> {
      if (request.equals(put)) {
        gateway.refuseStaff(
            put,
            puts.incrementAndGet() == 1
                ? ErrorCode.OUTCOME_UNKNOWN
                : ErrorCode.PRECONDITION_FAILED);
      }
    });

    assertThat(run("update", "--add", "--read", "x/")).isEqualTo(ExitCode.TIMEOUT);
    assertThat(puts).as("the update and its check").hasValue(2);
  }

  private Cli.Result create(String... grants) {
    List<String> args =
        new ArrayList<>(List.of("role", "create", "billing", "--tenant", "default"));
    args.addAll(List.of(grants));
    return cli.run(args.toArray(String[]::new));
  }

  @Test
  void aStarInAPrefixIsPointedOut() {
    assertThat(create("--read", "bills/*").err()).contains("warning: ", "bills/*", "no wildcard");
    assertThat(cli.run("role", "update", "billing", "--tenant", "default", "--write", "*").err())
        .contains("no wildcard", "--write-all");
    assertThat(create("--read", "bills/").err()).isEmpty();
  }

  @Test
  void allKeysAreAnExplicitChoice() {
    assertThat(create("--read-all", "--write-all").err()).isEmpty();
    assertThat(gateway.lastBody()).contains("[{\"verbs\":[\"read\",\"write\"],\"prefix\":\"\"}]");
  }

  @Test
  void anEmptyPrefixGrantsNothing() {
    assertThat(run("create", "--read", "")).isEqualTo(ExitCode.USAGE);
    assertThat(run("update", "--add", "--write", "")).isEqualTo(ExitCode.USAGE);
    assertThat(create("--read", "").err()).contains("error: ", "--read-all");
    assertThat(create("--write-range", "", "").err()).contains("error: ", "--write-all");
    assertThat(gateway.requests()).isEmpty();
  }

  @Test
  void anOpenRangeIsAnExplicitChoice() {
    assertThat(create("--read-range", "a", "").err()).contains("error: ", "--read-from");
    assertThat(create("--write-range", "", "n").err()).contains("error: ", "--write-below");
    assertThat(run("create", "--read-from", "")).isEqualTo(ExitCode.USAGE);
    assertThat(run("create", "--write-below", "")).isEqualTo(ExitCode.USAGE);
    assertThat(gateway.requests()).isEmpty();

    assertThat(create("--read-from", "a", "--write-below", "n").err()).isEmpty();
    assertThat(gateway.lastBody())
        .contains(
            "{\"verbs\":[\"read\"],\"start\":\"a\"}",
            "{\"verbs\":[\"write\"],\"start\":\"\",\"end\":\"n\"}");
  }

  private int run(String command, String... options) {
    String[] args = new String[options.length + 5];
    args[0] = "role";
    args[1] = command;
    args[2] = "billing";
    args[3] = "--tenant";
    args[4] = "default";
    System.arraycopy(options, 0, args, 5, options.length);
    return cli.run(args).code();
  }

  @Test
  void withoutATenantTheyAreThoseOfTheCaller() {
    Cli.signedIn(home, gateway).run("role", "list");
    assertThat(gateway.requests()).last().isEqualTo("GET /admin/v1/roles");
  }

  @Test
  void anUpdateNamesTheRightsThatItRemoves() {
    assertThat(
            cli.run(
                    "role",
                    "update",
                    "billing",
                    "--tenant=default",
                    "--read=bill",
                    "--write=billing/")
                .err())
        .contains("removed: write all keys", "removed: read from a", "--add")
        .doesNotContain("billing/");
  }

  @Test
  void addKeepsTheCurrentGrantsAndRepeatsNone() {
    assertThat(
            cli.run(
                    "role",
                    "update",
                    "billing",
                    "--tenant=default",
                    "--add",
                    "--read=billing/",
                    "--read=0/")
                .err())
        .isEmpty();
    assertThat(gateway.lastBody()).containsOnlyOnce("billing/").contains("0/", "/w==");
  }
}
