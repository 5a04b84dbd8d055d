package io.quorate.system.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.http.Response;
import java.io.IOException;

/** Starts jobs of a cluster, and finds out whether they have ended. */
public record Jobs(AdminApi admin) {
  public static final String BACKUPS = "/admin/v1/backups?tenant=default";
  public static final String RESTORES = "/admin/v1/restores";

  static final long CHECK_INTERVAL_MS = 100;

  /** The request that restores the backup of an ended job into a new tenant. */
  public static String restoreOf(JsonNode backupJob, String tenant) {
    String id = backupJob.required("target").asText().substring("backup/".length());
    return "{\"backup\":\"%s\",\"into\":\"%s\"}".formatted(id, tenant);
  }

  /** Starts a job, and returns it when it has ended. */
  public JsonNode run(String path, String body) throws IOException, InterruptedException {
    String id = start(path, body);
    long begun = System.nanoTime();
    JsonNode job;
    do {
      // A check asks every node, so checks become rarer; they overstate the time by 2 % at most.
      Thread.sleep(Math.max(CHECK_INTERVAL_MS, (System.nanoTime() - begun) / 1_000_000 / 50));
      job = get(id);
    } while (!hasEnded(job));
    return job;
  }

  /** Returns the id of the job that the request has started. */
  String start(String path, String body) throws IOException {
    Response response = admin.send("POST", path, body);
    if (response.status() >= 400) {
      throw new IOException(path + ": " + response.text());
    }
    JsonNode begun = response.json();
    return (begun.path("job").isObject() ? begun.path("job") : begun).required("job_id").asText();
  }

  /** Retries, since a busy cluster can let a request time out. */
  JsonNode get(String id) throws InterruptedException {
    return Await.value("job " + id, Await.PATIENCE, () -> admin.get("/admin/v1/jobs/" + id));
  }

  /** Whether a job has ended; fails if it ended with an error. */
  static boolean hasEnded(JsonNode job) throws IOException {
    boolean hasEnded = !job.required("ended_at").isNull();
    if (hasEnded && !job.required("error").isNull()) {
      throw new IOException("job " + job.path("job_id") + " failed: " + job.required("error"));
    }
    return hasEnded;
  }
}
