package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.client.ScriptedServer.Request;
import io.quorate.client.admin.BackupRequests.ScheduleGroupBackups;
import io.quorate.client.admin.IssuerRequests.PutIssuer;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The retries of conditional updates. */
final class RightsUpdateTest {
  private static final String TAG = "\"1\"";
  private static final String ISSUER =
      """
      {"name":"corp","url":"https://a","audience":"q","username_claim":"sub","grants":[]}
      """;

  @AutoClose private ScriptedServer server;
  private Admin admin;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedServer();
    admin = server.client().build().admin();
  }

  @Test
  void anUpdateWhoseResponseWasLostSucceedsWithoutASecondChange() {
    server.thenProblem(504, "outcome_unknown").thenProblem(503, "unavailable").then(200, ISSUER);

    assertThat(admin.call(putIssuer(TAG, null)).name()).isEqualTo("corp");

    assertThat(server.requests())
        .extracting(Request::ifMatch)
        .containsExactly(TAG, RightsUpdate.UNMATCHED_TAG, RightsUpdate.UNMATCHED_TAG);
  }

  @Test
  void aCreationThatWasRevertedHasAnUnknownOutcome() {
    server.thenDrop().thenProblem(412, "precondition_failed");

    QuorateException error =
        catchThrowableOfType(QuorateException.class, () -> admin.call(putIssuer(null, "*")));

    assertThat(error.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(server.requests()).hasSize(2);
    assertThat(server.requests().get(1).ifMatch()).isEqualTo(RightsUpdate.UNMATCHED_TAG);
    assertThat(server.requests().get(1).ifNoneMatch()).isNullOrEmpty();
  }

  @Test
  void aRejectedUpdateIsResentAsItWas() {
    server.thenProblem(503, "unavailable").thenProblem(412, "precondition_failed");

    QuorateException error =
        catchThrowableOfType(QuorateException.class, () -> admin.call(putIssuer(TAG, null)));

    assertThat(error.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED);
    assertThat(server.requests()).extracting(Request::ifMatch).containsExactly(TAG, TAG);
  }

  @Test
  void aScheduleThatWasRevertedHasAnUnknownOutcome() {
    server.thenProblem(504, "outcome_unknown").thenProblem(412, "precondition_failed");
    var schedule =
        new ScheduleGroupBackups("g1", "@daily", null, 7, null, null, null, null, null, TAG, null);

    QuorateException error =
        catchThrowableOfType(QuorateException.class, () -> admin.call(schedule));

    assertThat(error.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(server.requests())
        .extracting(Request::ifMatch)
        .containsExactly(TAG, RightsUpdate.UNMATCHED_TAG);
  }

  private static PutIssuer putIssuer(String ifMatch, String ifNoneMatch) {
    return new PutIssuer(
        "corp", "https://a", "q", "sub", List.of(), false, List.of(), false, ifMatch, ifNoneMatch);
  }
}
