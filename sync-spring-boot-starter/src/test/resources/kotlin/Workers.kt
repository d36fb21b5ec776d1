import io.distsync.boot.autoconfigure.SyncAutoConfiguration
import io.distsync.codec.Codec
import java.io.File
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration
import org.springframework.boot.test.context.runner.ApplicationContextRunner

data class Shop(val name: String, val isOpen: Boolean)

data class Closed(val name: String, val isOpen: Boolean = true)

data class Gate(val name: String, var isOpen: Boolean)

data class Limits(val name: String, val max: Int = 100)

class Door {
    var isOpen = false
    var xCoord = 0

    override fun toString() = "Door(isOpen=$isOpen, xCoord=$xCoord)"
}

/** Stores each value in a directory under the name of this node, and reads those of the other nodes. */
fun main(arguments: Array<String>) {
    val (kind, directory, node) = arguments
    val values = listOf(Shop("a", true), Closed("a", false), Gate("a", true), Door().apply { isOpen = true; xCoord = 7 })
    var runner = ApplicationContextRunner().withPropertyValues("sync.mode=local")
        .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration::class.java))
    if (kind == "web") {
        runner = runner.withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration::class.java))
    }
    runner.run { context ->
        val codec = context.getBean(Codec::class.java)
        println("$node reads " + codec.format<Any>(Limits::class.java).decode("""{"name":"a"}""".toByteArray()))
        for (value in values) {
            val type = value.javaClass.name
            val format = codec.format<Any>(value.javaClass)
            val stored = runCatching { File(directory, "$node.$type").writeBytes(format.encode(value)) }
            println("$node $type " + if (stored.isSuccess) "stored" else "refused")
            for (other in listOf("old", "web", "new").filter { File(directory, "$it.$type").exists() }) {
                val bytes = File(directory, "$other.$type").readBytes()
                println("$node reads $other " + runCatching { format.decode(bytes) }.getOrElse { it.message })
            }
        }
    }
}
