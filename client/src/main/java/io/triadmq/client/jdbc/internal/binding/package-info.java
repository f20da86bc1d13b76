/**
 * Keeps the outbox rows of a producer group from reaching the wrong cluster.
 *
 * <p>A <i>binding</i> records in the database which cluster gets the rows. An <i>instance</i> is one producer in outbox mode. The
 * brokers of a <i>development cluster</i> run in development mode, and every other cluster is a <i>regular cluster</i>.
 *
 * <p><b>Enforcement.</b> Binding needs no rights beyond a producer's. An instance of another cluster sends no rows, and
 * deletes no old outcomes or marks. Each round reads the binding, and each send names the bound cluster. A leader of
 * another cluster refuses the send. The round rolls back if a response comes from another cluster, so an address may
 * change its cluster at any moment. After a move, a round that is in flight still goes to the former cluster. Instead
 * of {@code triad outbox bind}, an operator can set the row {@code cluster:GROUP} to the number that the instance's
 * error prints.
 *
 * <p><b>Moves.</b> The binding survives a failover, an added broker group, a new catalog owner, new NameServer
 * addresses, and a restore at the same addresses or with {@code --replace}. The producer group must be moved after a
 * rehearsal, a restore with {@code --rename} or at other addresses without {@code --replace}, a renaming of the
 * cluster, and a rebuild of a regular cluster with empty stores. It must also be moved in a copied database, in a
 * database that is restored to a time before a move, and if an instance of the wrong regular cluster was the first to
 * run.
 *
 * <p><b>Development clusters.</b> The testkit, {@code triad dev} and {@code triad cluster} are development clusters. An
 * instance of a regular cluster binds an unbound producer group, and takes it over from a development cluster at once.
 * An instance of a development cluster binds it unless a live instance uses a regular cluster or has reached no broker
 * yet, and takes it from another development cluster once no instance of that one is alive. An instance is alive until
 * it closes, or until its heartbeat is 20 s old by the reading instance's clock. So after a crash or a failed start, a
 * new development cluster waits up to 20 s. An instance whose client is too old to know bindings counts as using a
 * regular cluster.
 *
 * <p><b>Tests.</b> Spring keeps a test's context alive for later tests. Before each test method, the starter therefore
 * takes the binding from the other development clusters that its JVM uses. A test's context without brokers, such as
 * that of {@code contextLoads}, keeps no development cluster from the rows. Without Spring, close the earlier producer.
 * Tests with different clusters on one database must therefore run one after the other.
 *
 * <p><b>Several clusters.</b> One producer can send to all clusters at its NameServers. If the first relay finds
 * several regular clusters there, it binds the producer group to any regular cluster, and warns. That keeps out only
 * development clusters. {@code triad outbox bind --cluster ID} chooses one cluster, and {@code --cluster any} allows
 * all. Without the option, the command lists the ids. A relay holds each row that would go to a broker group outside
 * the bound cluster.
 *
 * <p><b>Without a binding.</b> A relay of a regular cluster sends without a binding while the cluster has no topic yet,
 * while a broker group in the routes has not answered, and while the routes of this or another live instance have
 * RocketMQ's brokers, as during a migration. It warns of the last case. Until then, an instance of a development
 * cluster that has run beside a regular one sends no rows, also while the regular one is down. One that starts while
 * all regular instances are down cannot tell the database from a laptop's own, and takes the rows. Once the producer
 * group is bound to a regular cluster, brokers that do not tell their cluster get no rows. A client that is too old to
 * know bindings ignores them, and sends to any cluster. The default mode has no binding, so its clean-up trusts any
 * cluster.
 *
 * <p><b>Rows.</b> In {@code triad_metadata}, the row {@code cluster:GROUP} holds the first 48 bits of the cluster's id,
 * negative for a development cluster; 0 or no row means no cluster, and 1 means any regular cluster. The row
 * {@code relay:ROW:GROUP} holds the state of the instance with the heartbeat {@code beat:ROW:GROUP}: 0 before a
 * broker's first answer, 1 when closed or in a test without brokers, 2 for a regular cluster, 3 for a cluster that
 * cannot be bound, or a development cluster's negative number.
 */
@NullMarked
package io.triadmq.client.jdbc.internal.binding;

import org.jspecify.annotations.NullMarked;
