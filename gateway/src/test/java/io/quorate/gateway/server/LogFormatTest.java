package io.quorate.gateway.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The configurations of Logback that the programs ship with. */
final class LogFormatTest {
  @ParameterizedTest
  @CsvSource({
    "gateway/src/main/resources/logback.xml, text",
    "gateway/src/main/resources/logback.xml, journal",
    "storage-node/src/main/resources/logback.xml, text",
    "storage-node/src/main/resources/logback.xml, journal",
    "cli/src/main/resources/io/quorate/cli/logback.xml, stderr",
    "cli/src/main/resources/io/quorate/cli/logback-test-server.xml, stderr"
  })
  void aClientsTextAddsNoLine(String file, String appender) throws Exception {
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.putProperty("quorate.log", appender);
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure("../" + file);
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    ((OutputStreamAppender<ILoggingEvent>) context.getLogger("ROOT").getAppender(appender))
        .setOutputStream(log);
    Exception error = new IOException("b\nforged", new IOException("c\033\nforged"));
    error.addSuppressed(new IOException("d\nforged"));

    context.getLogger("test").error("rejected name={}", "a\033[2K\nforged", error);
    context.stop();

    assertThat(log.toString(UTF_8))
        .contains("name=a\\u001b[2K\\nforged\njava.io.IOException: b\\nforged\n\tat ")
        .doesNotContain("\nforged", "\033");
  }
}
