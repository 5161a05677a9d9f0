// Several programs that run at the same time, each as a child process (child.h). From the main thread only.
//
//   ChildCrew crew;
//   crew.start({.id = 1, .words = {"/bin/ordeal", "run", "plan.yaml"}, .output = "1.log", .patience = 5min});
//   for (const ChildCrew::Ended& one : crew.wait()) ...

#pragma once

#include <chrono>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

namespace ordeal::harness {

class ChildCrew {
 public:
  struct Task {
    std::size_t id = 0;                 // chosen by the caller
    std::vector<std::string> words;     // the command, starting with the program
    std::filesystem::path output;       // its output is appended here
    std::chrono::nanoseconds patience;  // a program that takes longer counts as hanging, and is killed
  };
  struct Ended {
    std::size_t id = 0;
    int wait_status = 0;
    bool hung = false;
  };

  ChildCrew();
  ~ChildCrew();  // kills those that still run
  ChildCrew(const ChildCrew&) = delete;
  ChildCrew& operator=(const ChildCrew&) = delete;

  void start(const Task& task);  // throws std::system_error
  std::size_t size() const;      // the number of programs that run

  // Waits until a program has ended, but at most a quarter of a second.
  std::vector<Ended> wait();
  void ask_to_end();  // SIGTERM to all; wait() still has to be called for them
  void kill();        // likewise, with SIGKILL

 private:
  struct Worker;
  std::vector<std::unique_ptr<Worker>> workers_;
};

}  // namespace ordeal::harness
