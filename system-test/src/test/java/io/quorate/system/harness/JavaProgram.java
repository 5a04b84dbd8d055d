package io.quorate.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** A user's program of one class, compiled against a class path. */
public record JavaProgram(String className, Path classes, String classPath) {

  /** Against this build; fails with the compiler's messages when it does not compile. */
  public static JavaProgram compile(String className, String source) throws IOException {
    return compile(className, source, System.getProperty("java.class.path"));
  }

  /** As {@link #compile(String, String)}, against another class path. */
  public static JavaProgram compile(String className, String source, String classPath)
      throws IOException {
    Path directory = Files.createTempDirectory("quorate-program");
    Path file = Files.writeString(directory.resolve(className + ".java"), source);
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter messages = new StringWriter();
    List<String> options =
        List.of("-d", directory.toString(), "-cp", classPath, "--release", "25", "-proc:none");
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      boolean compiles =
          compiler
              .getTask(messages, files, null, options, null, files.getJavaFileObjects(file))
              .call();
      assertThat(compiles).as("%s%n%s", messages, source).isTrue();
    }
    return new JavaProgram(className, directory, classPath);
  }

  /** Runs it in a process of its own. */
  public Command.Ended run(Duration deadline, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener",
                "-cp",
                classes + ":" + classPath,
                className));
    command.addAll(List.of(arguments));
    return Command.run(command, Map.of(), deadline);
  }
}
