<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The embedded broker starts before the application sets up its logging. At Logback's default, DEBUG, it writes so much
       that it misses its own heartbeats. -->
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
  <logger name="io.distsync" level="INFO"/>
  <!-- The embedded broker logs warnings at every start and stop. -->
  <logger name="org.apache.kafka.controller" level="ERROR"/>
</configuration>
