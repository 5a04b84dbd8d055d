<configuration>
  <conversionRule conversionWord="escapedMessage" class="io.quorate.runtime.settings.EscapedLogMessage" />
  <!-- Else it would tell at each start that one of the appenders is not used. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener" />
  <variable name="line" value="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level [%thread] %logger{0} - %escapedMessage" />
  <!-- Logs go to stderr; what starts the process decides where they stay. -->
  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>${line}</pattern>
    </encoder>
  </appender>
  <!-- The same lines, each after its priority as in sd-daemon(3). -->
  <appender name="journal" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>&lt;%replace(%replace(%replace(%level){'ERROR','3'}){'WARN','4'}){'[A-Z]+','6'}&gt;${line}</pattern>
    </encoder>
  </appender>
  <!-- With -Dquorate.log=json. -->
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder" />
  </appender>
  <!-- It reports each reset connection as an error without a text. What that ends is logged by what used the connection. -->
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF" />
  <root level="INFO">
    <appender-ref ref="${quorate.log:-${quorate.log.default:-text}}"/>
  </root>
</configuration>
