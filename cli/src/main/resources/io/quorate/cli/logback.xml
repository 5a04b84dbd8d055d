<!-- The CLI speaks by itself; a library's warning goes to stderr. -->
<configuration>
  <conversionRule conversionWord="escapedMessage" class="io.quorate.runtime.settings.EscapedLogMessage" />
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%level %logger{0}: %escapedMessage</pattern>
    </encoder>
  </appender>
  <logger name="com.password4j" level="OFF"/>
  <logger name="com.networknt" level="OFF"/>
  <logger name="io.quorate.client.LiveMap" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
