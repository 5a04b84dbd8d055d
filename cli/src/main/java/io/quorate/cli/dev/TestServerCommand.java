package io.quorate.cli.dev;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.ShellCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;

/**
 * {@code quorate test-server}: a throwaway server for an application's tests. The launcher creates
 * its directory, and arranges for that to be deleted when this process has ended.
 */
@Command(
    name = "test-server",
    header = "Run a throwaway server for an application's tests.",
    description = {
      "Starts one storage node and a gateway on free loopback ports. When they serve, prints one line",
      "of JSON with \"url\", \"token\" (an API key of an owner of the tenant \"default\") and",
      "\"operator_token\" (an API key that can create tenants). Runs until it gets a signal or its",
      "parent process ends. Its data is then deleted."
    },
    footer = "  quorate test-server")
public final class TestServerCommand extends ShellCommand implements Callable<Integer> {
  private static final long PARENT_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  @Override
  public Integer call() throws IOException, InterruptedException {
    long parentPid = Long.parseLong(DevCommand.property("quorate.parent"));
    DevLayout layout = new DevLayout(Path.of(DevCommand.property("quorate.scratch")));
    Thread parentWatch = new Thread(() -> exitAfter(parentPid), "parent-watch");
    parentWatch.start();
    TestServer server = TestServer.start(layout);
    shell
        .out()
        .println(
            JsonNodeFactory.instance
                .objectNode()
                .put("url", server.url())
                .put("token", server.token())
                .put("operator_token", server.operatorToken()));
    // This flushes. It also detects a parent that ended before the launcher could note its id.
    if (shell.out().checkError()) {
      throw CliException.error("can't print the server's address: standard output is closed");
    }
    parentWatch.join();
    return ExitCode.OK;
  }

  /**
   * An orphan gets another parent at once, even while the old one is a zombie. A container's first
   * process has the parent 0.
   */
  private static void exitAfter(long parentPid) {
    while (ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(0L) == parentPid) {
      LockSupport.parkNanos(PARENT_CHECK_NANOS);
    }
    Runtime.getRuntime().halt(ExitCode.OK);
  }
}
