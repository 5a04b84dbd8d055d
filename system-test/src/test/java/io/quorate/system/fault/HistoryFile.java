package io.quorate.system.fault;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.harness.http.Json;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.RecordedScan;
import io.quorate.system.workload.transaction.Increment;
import io.quorate.system.workload.transaction.Transaction;
import io.quorate.system.workload.transaction.TransactionRecorder;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Saves a history as compressed JSON, with one line per operation and scan. */
final class HistoryFile {
  private HistoryFile() {}

  static void write(Path file, WatchJudge.Histories histories) throws IOException {
    try (Writer out =
        new OutputStreamWriter(
            new GZIPOutputStream(Files.newOutputStream(file)), StandardCharsets.UTF_8)) {
      write(histories.load().all(), out);
      write(histories.endings().operations().all(), out);
      for (Object lease : histories.endings().leases().values()) {
        out.write(Json.object().put("lease", lease.toString()) + "\n");
      }
      for (RecordedScan scan : histories.load().scans()) {
        ObjectNode line = times(scan.client(), scan.calledNanos());
        line.put("returned_nanos", scan.returnedNanos()).put("prefix", scan.prefix());
        line.put("revision", scan.revision());
        line.put("rows", scan.rows().toString());
        out.write(line + "\n");
      }
      TransactionRecorder transactions = histories.transactions();
      for (Transaction transaction : transactions.transactions()) {
        ObjectNode line = times(transaction.client(), transaction.calledNanos());
        line.put("returned_nanos", transaction.returnedNanos());
        line.put("transaction", transaction.toString());
        out.write(line + "\n");
      }
      for (Increment increment : transactions.increments()) {
        ObjectNode line = times(increment.client(), increment.calledNanos());
        line.put("returned_nanos", increment.returnedNanos());
        line.put("increment", increment.toString());
        out.write(line + "\n");
      }
    }
  }

  private static void write(List<Operation> operations, Writer out) throws IOException {
    for (Operation operation : operations) {
      ObjectNode line = times(operation.client(), operation.calledNanos());
      line.put("returned_nanos", operation.returnedNanos()).put("key", operation.key());
      line.put("action", operation.action().toString());
      line.put("result", operation.result().toString());
      out.write(line + "\n");
    }
  }

  private static ObjectNode times(int client, long calledNanos) {
    return Json.object().put("client", client).put("called_nanos", calledNanos);
  }
}
