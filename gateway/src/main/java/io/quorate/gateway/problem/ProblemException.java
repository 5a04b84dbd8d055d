package io.quorate.gateway.problem;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.json.JsonObject;

/** An error that adds extension members to its problem+json response. */
public class ProblemException extends QuorateException {
  private final transient JsonObject members;

  /**
   * Creates an error with extension members.
   *
   * @param members extension members, such as {@code holder}; must not be modified
   */
  public ProblemException(ErrorCode code, String detail, JsonObject members) {
    super(code, detail);
    this.members = members;
  }

  /** Returns a failure's extension members, such as its field; empty for most failures. */
  public static JsonObject membersOf(Throwable failure) {
    if (failure instanceof ProblemException problem) {
      return problem.members;
    }
    return Problems.errorOf(failure)
        .field()
        .map(field -> JsonObject.of("field", field))
        .orElseGet(JsonObject::new);
  }
}
