<!-- Logging of the triad command: what it has to say it prints itself, so only trouble reaches stderr. -->
<configuration>
    <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder><charset>UTF-8</charset><pattern>%-5level %logger{24} - %replace(%msg%n%ex){'[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069&amp;&amp;[^\t\n]]', '?'}%nopex</pattern></encoder>
    </appender>
    <!-- The web console's record of who changed what. -->
    <appender name="CHANGES" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder><charset>UTF-8</charset><pattern>%d{yyyy-MM-dd HH:mm:ss} %replace(%msg){'[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069&amp;&amp;[^\t\n]]', '?'}%n</pattern></encoder>
    </appender>
    <logger name="io.triadmq.ops.console.ChangePages" level="INFO" additivity="false"><appender-ref ref="CHANGES"/></logger>
    <logger name="io.triadmq.ops.console.signin.SingleSignOn" level="INFO" additivity="false"><appender-ref ref="CHANGES"/></logger>
    <!-- Its debug lines hold session tokens. -->
    <logger name="software.amazon" level="OFF"/>
    <root level="${triad.log.level:-OFF}"><appender-ref ref="STDERR"/></root>
</configuration>
