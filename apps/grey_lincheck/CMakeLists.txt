grey_program(grey-lincheck SOURCES main.cc files.cc
  DEPS base flags progress_line lincheck lincheck_formats lincheck_report LIBS CLI11::CLI11)
