<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Logback's default is DEBUG, at which ArchUnit alone writes thousands of lines. -->
  <root level="WARN">
    <appender-ref ref="CONSOLE"/>
  </root>
  <logger name="io.distsync" level="INFO"/>
  <!-- The tests provoke thousands of failed reads and resets. -->
  <logger name="io.distsync.backend.support.Follower" level="ERROR"/>
  <!-- The embedded broker warns at every start and stop, and clients warn about every failed connection. -->
  <logger name="org.apache.kafka.clients" level="ERROR"/>
  <logger name="org.apache.kafka.controller" level="ERROR"/>
</configuration>
