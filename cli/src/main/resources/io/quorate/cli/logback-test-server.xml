<!-- The test server's stdout has only its address. Its stderr becomes a part of the tests' output, so it has only errors by default. -->
<configuration>
  <conversionRule conversionWord="escapedMessage" class="io.quorate.runtime.settings.EscapedLogMessage" />
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS, UTC} %-5level [%thread] %logger{0} - %escapedMessage</pattern>
    </encoder>
  </appender>
  <logger name="com.alipay.sofa" level="ERROR"/>
  <logger name="com.password4j" level="ERROR"/>
  <logger name="io.vertx.core.net.impl.ConnectionBase" level="OFF"/>
  <root level="${quorate.log.level:-ERROR}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
