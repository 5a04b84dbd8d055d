package io.quorate.system.workload.transaction;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.harness.http.Json;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A transaction of appends and reads, as it is sent to {@code POST /v1/txn}. */
record ListRequest(int id, List<Step> steps, @Nullable Guard guard) {

  /**
   * A guard on a list: the steps happen if the key was written that often at least, else it is only
   * read.
   */
  record Guard(String key, int writes) {}

  ObjectNode body() {
    ObjectNode body = Json.object();
    ArrayNode success = body.putArray("success");
    steps.forEach(step -> add(step, success));
    if (guard != null) {
      body.putArray("compare")
          .addObject()
          .put("key", guard.key())
          .put("op", ">=")
          .put("version", guard.writes());
      body.putArray("failure").addObject().putObject("get").put("key", guard.key());
    }
    return body;
  }

  private static void add(Step step, ArrayNode operations) {
    if (step instanceof Step.Append append) {
      operations
          .addObject()
          .putObject("append")
          .put("key", append.key())
          .put("value", ListKeys.element(append.value()));
    } else {
      operations.addObject().putObject("get").put("key", step.key());
    }
  }

  /** The steps of the branch that a response reports, with the lists that they have read. */
  List<Step> happened(JsonNode response) {
    boolean succeeded = response.required("succeeded").asBoolean();
    List<Step> branch =
        succeeded || guard == null ? steps : List.of(new Step.Read(guard.key(), List.of()));
    List<Step> found = new ArrayList<>();
    for (int i = 0; i < branch.size(); i++) {
      Step step = branch.get(i);
      if (step instanceof Step.Append) {
        found.add(step);
      } else {
        JsonNode record = response.required("results").required(i).required("get");
        String list = record.isNull() ? "" : record.required("value").textValue();
        found.add(new Step.Read(step.key(), ListKeys.elements(list)));
      }
    }
    return found;
  }
}
