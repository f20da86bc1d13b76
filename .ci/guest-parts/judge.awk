# Judges the records of Load.java, and prints one line that starts with "intact:", "lost:", "disordered:" or "incomplete:".
# Each acknowledged message must be in the last read, once, and in the order of its key. A message without an acknowledgement has
# an unknown outcome, so it may be anywhere or nowhere. A line without the final dot was cut off with the power.
{ sub(/\r$/, "") }
$NF != "." { next }
$1 == "ack" && NF == 4 { acknowledged[$2 " " $3]; acks++ }
$1 == "read-begin" { reads = 0; complete = 0 }
$1 == "read" && NF == 4 { reads++; key[reads] = $2; number[reads] = $3 + 0 }
$1 == "read-end" { complete = ($2 == reads) }

END {
    if (!acks || !complete) {
        print "incomplete: " (acks ? "the record has no whole read of the topic" : "no message was acknowledged")
        exit 1
    }
    for (i = 1; i <= reads; i++) {
        message = key[i] " " number[i]
        if (!(message in acknowledged)) {
            unknown++
        } else if (message in found) {
            duplicated++
            example = message
        } else {
            found[message]
            if (number[i] < highest[key[i]]) {
                reordered++
                example = message
            } else {
                highest[key[i]] = number[i]
            }
        }
    }
    for (message in acknowledged) {
        if (!(message in found)) {
            lost++
            example = message
        }
    }
    printf "%s: %d acknowledged, %d lost, %d reordered, %d duplicated, %d stored without a recorded acknowledgement%s\n",
        lost ? "lost" : example ? "disordered" : "intact", acks, lost, reordered, duplicated, unknown,
        example ? "; for example " example : ""
    exit example != ""
}
