package io.triadmq.broker.store.entry;

import io.triadmq.broker.oldformat.format.EntryCodec;
import io.triadmq.broker.store.bytes.ByteCursor;
import io.triadmq.broker.store.bytes.ByteSink;

/**
 * Encodes and decodes the two commands of the merged catalog, which older releases wrote. Command 39 holds an entry
 * ({@link EntryCodec}), 8 bytes of expected hash, and the effects as in command 21.
 */
final class LegacyCatalogCommands {
    static final FieldCodec<MetadataCommand.StartCatalog> START = FieldCodec.row(
            MetadataCommand.StartCatalog.class,
            (command, row) -> {
                row.owner = command.cluster();
                row.name = command.group();
                row.reset = command.upgraded();
            },
            row -> new MetadataCommand.StartCatalog(row.owner, row.name, row.reset));
    static final FieldCodec<MetadataCommand.PutCatalogEntry> PUT = FieldCodec.bytes(
            MetadataCommand.PutCatalogEntry.class, LegacyCatalogCommands::encode, LegacyCatalogCommands::decode);

    private LegacyCatalogCommands() {}

    private static byte[] encode(MetadataCommand.PutCatalogEntry command) {
        return new ByteSink(512)
                .putBytes(EntryCodec.encode(command.entry()))
                .putLong(command.expectedHash())
                .putBytes(CommandCodec.encodeParts(new GroupCommand.Together(command.effects())))
                .toArray();
    }

    private static MetadataCommand.PutCatalogEntry decode(byte[] fields) {
        ByteCursor bytes = new ByteCursor().over(fields);
        return new MetadataCommand.PutCatalogEntry(
                EntryCodec.decode(bytes),
                bytes.getLong(),
                CommandCodec.decodeParts(bytes.getBytes(bytes.remaining()), 0).commands());
    }
}
