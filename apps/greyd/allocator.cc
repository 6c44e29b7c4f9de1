// The settings of jemalloc, which reads this name when the process starts. Values of tens of MiB
// are assembled, written and freed again and again: with huge pages that is a few page faults each,
// where it would be many thousands (measured: a put of 64 MiB took three times as long). Memory of
// that size is kept for the next of them like any other (oversize_threshold): by default it would
// go back at once. Nothing goes back by itself (dirty_decay_ms): heap_trimmer.h says when.
extern "C" {
extern const char* malloc_conf;
const char* malloc_conf = "oversize_threshold:0,thp:always,dirty_decay_ms:-1,muzzy_decay_ms:0";
}
