#include "harness/record/history/open_sink.h"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <system_error>

#include "harness/record/history/compressed_bytes.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

class FileSink final : public checker::ByteSink {
 public:
  FileSink(os::Descriptor file, std::string name) : file_(std::move(file)), name_(std::move(name)) {}

  void write(std::string_view bytes) override {
    if (file_.write_all(bytes)) return;
    throw std::system_error(errno, std::generic_category(),
                            fmt::format("{}: cannot be written; check the free disk space", name_));
  }

 private:
  os::Descriptor file_;
  std::string name_;
};

}  // namespace

std::unique_ptr<checker::ByteSink> open_sink(const std::string& path) {
  const std::string name = path == "-" ? "standard output" : path;
  os::Descriptor file(path == "-" ? ::dup(STDOUT_FILENO)
                                  : ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644));
  if (!file.is_open()) {
    throw std::system_error(
        errno, std::generic_category(),
        fmt::format("{}: cannot be created; check that its directory exists and is writable", name));
  }
  std::unique_ptr<checker::ByteSink> sink = std::make_unique<FileSink>(std::move(file), name);
  if (path.ends_with(".gz")) return gzipped(std::move(sink));
  if (path.ends_with(".zst")) return zstded(std::move(sink));
  return sink;
}

}  // namespace ordeal::harness
