<configuration>
  <!-- The tests of sync-core have a file of the same name, which Logback would report at every start. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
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
  <!-- A failed fault case needs the output of its members. -->
  <logger name="io.distsync.backend.faults.Processes" level="DEBUG"/>
  <!-- Ratis warns about every call to a stopped member. -->
  <logger name="org.apache.ratis" level="${sync.test.ratis:-ERROR}"/>
</configuration>
